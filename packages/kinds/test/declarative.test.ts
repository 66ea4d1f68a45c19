import { readFileSync } from "node:fs";
import { FeatureGates } from "@quorate/base/feature-gates";
import { invalid, type KubernetesObject, textOf } from "@quorate/object";
import { DeclarativeStrategy, type KindRules, type StrategyContext } from "@quorate/schema";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";

const schema = builtinSchema({ isEnabled: () => true });

function contextOf(gates = new FeatureGates()): StrategyContext {
  const now = "2026-01-01T00:00:00Z";
  return { namespace: "", subresource: "", now, userName: "tester", userGroups: [], gates, dryRun: false };
}

function storageClass(fields: object): KubernetesObject {
  const metadata = { name: "a", resourceVersion: "1" };
  const defaults = { reclaimPolicy: "Delete", volumeBindingMode: "Immediate" };
  return { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, ...defaults, ...fields };
}

/** The tags of `model`, with the hand-written `rules`. */
function strategyOf(model: string, rules: KindRules = {}): DeclarativeStrategy {
  const resource = { group: "", kind: "", namespaced: false, hasStatus: false };
  const resolve = (ref: string) => schema.resolve(ref);
  return new DeclarativeStrategy(resource, rules, {
    type: resolve(model),
    resolve,
    fromStorage: (object) => object,
  });
}

test("the engine knows every rule of the generated table", (t) => {
  const file = new URL("../../schema/src/generated/validation-tags.json", import.meta.url);
  const models = Object.keys(JSON.parse(readFileSync(file, "utf8")));
  t.true(models.length > 200);
  for (const model of models) {
    t.notThrows(() => strategyOf(model).validateCreate(storageClass({}), contextOf()), model);
  }
});

test("a tag's error replaces its hand-written twin, unless DeclarativeValidationBeta is off", (t) => {
  const strategy = strategyOf("io.k8s.api.storage.v1.StorageClass", {
    validate: () => [
      invalid("provisioner", "b", "field is immutable"),
      invalid("provisioner", "b", "is odd"),
    ],
  });
  const [next, current] = [storageClass({ provisioner: "b" }), storageClass({ provisioner: "a" })];
  const errorsWith = (DeclarativeValidationBeta: boolean) =>
    strategy
      .validateUpdate(
        next,
        current,
        contextOf(new FeatureGates({ overrides: { DeclarativeValidationBeta } })),
      )
      .map((error) => textOf(error).replace("provisioner: ", ""));
  t.deepEqual(errorsWith(true), ['Invalid value: "b": is odd', "Invalid value: null: field is immutable"]);
  t.deepEqual(errorsWith(false), ['Invalid value: "b": field is immutable', 'Invalid value: "b": is odd']);
});

test("an update may keep an invalid list item, also at another index, but not add one", (t) => {
  const { strategy: nodes } = schema.kindOf({ group: "", version: "v1", kind: "Node" });
  const node = (...disableResizePreemption: string[]) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "a", resourceVersion: "1" },
    spec: { podPreemptionPolicy: { disableResizePreemption } },
    status: {},
  });
  const gates = new FeatureGates({ overrides: { InPlacePodVerticalScalingSchedulerPreemption: true } });
  const errors = nodes.validateUpdate(node("ok", "-old", "-new"), node("-old"), contextOf(gates));
  t.deepEqual(
    errors.map(({ field }) => field),
    ["spec.podPreemptionPolicy.disableResizePreemption[2]"],
  );
});
