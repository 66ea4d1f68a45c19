import { builtinSchema } from "@quorate/kinds";
import type { Meter } from "@quorate/metrics";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import type { AdmissionPlugin, AdmissionRequest } from "../src/admission.ts";
import { AdmissionChain } from "../src/admission-chain.ts";
import { admin } from "./support/admission-fixture.ts";

const schema = builtinSchema();
const resource = schema.findResource("", "v1", "configmaps")!;

function request(object: KubernetesObject): AdmissionRequest {
  return {
    operation: "CREATE",
    resource,
    subresource: "",
    kind: resource,
    namespace: "default",
    name: "a",
    user: admin,
    dryRun: false,
    object,
    oldObject: undefined,
    warn: () => undefined,
  };
}

function configMap(): KubernetesObject {
  return { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "a" } };
}

/** Writes its name into the order of the object's annotations. */
function marking(name: string, more: Partial<AdmissionPlugin> = {}): AdmissionPlugin {
  return {
    name,
    concerns: () => true,
    mutate: ({ object }) => {
      object!.metadata.annotations = { order: (object!.metadata.annotations?.["order"] ?? "") + name };
    },
    ...more,
  };
}

test("a plugin is asked again once its rules have changed", (t) => {
  const rules = { generation: 1, isOn: false };
  const plugin = marking("a", { concerns: () => rules.isOn });
  Object.defineProperty(plugin, "generation", { get: () => rules.generation });
  const chain = new AdmissionChain([plugin]);
  const target = { operation: "CREATE", resource, subresource: "" } as const;
  t.false(chain.mutates(target));
  rules.isOn = true;
  t.false(chain.mutates(target));
  rules.generation++;
  t.true(chain.mutates(target));
});

test("all plugins run a second time where one asks for it, and never a third", async (t) => {
  const rounds: string[] = [];
  for (const isAsync of [false, true]) {
    const asking = marking("b", {
      mutate: (_request, given) => {
        const memory = given.memoryOf(asking, () => ({ calls: 0 }));
        rounds.push(`${given.round}:${++memory.calls}`);
        given.repeat();
        return isAsync ? Promise.resolve() : undefined;
      },
    });
    const object = configMap();
    await new AdmissionChain([marking("a"), asking, marking("c")]).mutate(request(object));
    t.is(object.metadata.annotations?.["order"], "acac");
  }
  t.deepEqual(rounds, ["0:1", "1:2", "0:1", "1:2"]);
});

test("the time of every plugin and phase is measured, with who rejected", async (t) => {
  const seen: string[] = [];
  const family = (name: string) => ({
    child: (labels: Readonly<Record<string, string>>) => ({
      value: 0,
      observe: () => seen.push([name.split("_")[2], ...Object.values(labels)].join(" ")),
    }),
  });
  const meter: Meter = { counter: family, gauge: family, histogram: family };
  const refusing = marking("b", { mutate: () => Promise.reject(new Error("no")) });
  const chain = new AdmissionChain([marking("a"), refusing, marking("c")]);
  chain.measure(meter);
  await t.throwsAsync(async () => chain.mutate(request(configMap())), { message: "no" });
  t.deepEqual(seen, [
    "controller a admit CREATE false",
    "controller b admit CREATE true",
    "step admit CREATE true",
  ]);
});
