import type { JsonObject } from "@quorate/object";
import type { FieldMask } from "@quorate/schema";
import test from "ava";
import { CHECKED_SPEC_FIELDS } from "../src/plugins/pod-security/checked-fields.ts";
import { PodUnderCheck } from "../src/plugins/pod-security/pod-under-check.ts";
import { violationsOf } from "../src/plugins/pod-security/security-standards.ts";

/** The value, which adds to `outside` each path that is read and is not in the mask. */
function watched(value: unknown, mask: FieldMask, path: string, outside: Set<string>): unknown {
  if (Array.isArray(value)) return value.map((item) => watched(item, mask, path, outside));
  return new Proxy(value as JsonObject, {
    get(target, name: string) {
      const inner = mask[name];
      if (inner === undefined) outside.add(`${path}.${name}`);
      return typeof inner === "object" && target[name]
        ? watched(target[name], inner, `${path}.${name}`, outside)
        : target[name];
    },
  });
}

test("of what checks read, the check of a namespace leaves only the names of volumes undecoded", (t) => {
  const containers = [{ ports: [{}] }];
  const pod = { containers, initContainers: containers, ephemeralContainers: containers, volumes: [{}] };
  const outside = new Set<string>();
  const spec = watched(pod, CHECKED_SPEC_FIELDS, "spec", outside) as JsonObject;
  for (const level of ["baseline", "restricted"] as const) {
    for (let minor = 0; minor < 100; minor++) violationsOf({ level, minor }, new PodUnderCheck({}, spec));
  }
  t.deepEqual([...outside], ["spec.volumes.name"]);
});
