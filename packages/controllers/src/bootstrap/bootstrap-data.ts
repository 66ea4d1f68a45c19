/** kube-apiserver's bootstrap objects, as data: read from the file on demand and not cached. */
import { readFile } from "node:fs/promises";
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import { type KubernetesObject, parseJson } from "@quorate/object";
import { parseApiVersion, type SchemaRegistry } from "@quorate/schema";
import type { BootstrapObject } from "./bootstrap-object.ts";
import { withGatedRoles } from "./gated-roles.ts";
import { bootstrapKey, withDifferences } from "./release-objects.ts";
import { isVersionServed, turnedOnVersions } from "./served-versions.ts";

const FILE = new URL("../generated/bootstrap-objects.json", import.meta.url);

/** Whether an APIService's version is served; true for every other kind. */
function isServed(schema: SchemaRegistry, object: KubernetesObject): boolean {
  if (object.kind !== "APIService") return true;
  const { group = "", version = "" } = object.spec as { group?: string; version?: string };
  return isVersionServed(schema, group, version);
}

/** The bootstrap objects whose kinds are served. */
export async function readBootstrapObjects(schema: SchemaRegistry): Promise<readonly BootstrapObject[]> {
  const stored = parseJson(await readFile(FILE, "utf8")) as KubernetesObject[];
  const defaults = withDifferences(stored, schema.differences?.bootstrapObjects, bootstrapKey);
  const objects = schema.gates === DEFAULT_FEATURE_GATES ? defaults : await withGatedRoles(defaults, schema);
  const services = schema.findKnownResource("apiregistration.k8s.io", "v1", "apiservices")!;
  const given = objects.flatMap((object) => {
    const { group, version } = parseApiVersion(object.apiVersion)!;
    const resource = schema.findResourceOfKind(group, version, object.kind);
    return resource && isServed(schema, object) ? [{ resource, object }] : [];
  });
  return [...given, ...turnedOnVersions(schema, services)];
}
