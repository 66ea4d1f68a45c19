import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { reconcileFlowObject } from "../src/flow/reconcile-flow-object.ts";
import { removeFormerFlows } from "../src/flow/remove-former-flows.ts";
import { controlPlane } from "./support/control-plane.ts";

const KEY = "apf.kubernetes.io/autoupdate-spec";

function level(name: string, spec: object, metadata: object = {}): KubernetesObject {
  return {
    kind: "PriorityLevelConfiguration",
    apiVersion: "flowcontrol.apiserver.k8s.io/v1",
    metadata: { name, ...metadata },
    spec: { ...spec },
  };
}

const said = (value: string, generation = 2) => ({ generation, annotations: { [KEY]: value } });

test("a suggested object follows the server unless the administrator keeps it", (t) => {
  const wanted = level("system", { type: "Limited", shares: 1 });
  const after = (metadata: object) => {
    const object = level("system", { type: "Limited", shares: 2 }, metadata);
    const isChanged = reconcileFlowObject(object, wanted);
    return [isChanged, object.spec!["shares"], object.metadata.annotations?.[KEY]];
  };
  t.deepEqual(after(said("true")), [true, 1, "true"]);
  t.deepEqual(after(said("false")), [false, 2, "false"]);
  t.deepEqual(after(said("f")), [false, 2, "f"]);
  t.deepEqual(after({ generation: 1 }), [true, 1, "true"]);
  t.deepEqual(after({ generation: 2 }), [true, 2, "false"]);
  t.deepEqual(after(said("perhaps")), [true, 2, "false"]);
});

test("a mandatory one always does, but for the seats of exempt requests", (t) => {
  const wanted = level("exempt", { type: "Exempt", exempt: { nominalConcurrencyShares: 0 } });
  const mine = level("exempt", { type: "Exempt", exempt: { nominalConcurrencyShares: 7 } }, said("true"));
  t.false(reconcileFlowObject(mine, wanted));
  const other = level("catch-all", { type: "Limited", shares: 2 }, said("false"));
  t.true(reconcileFlowObject(other, level("catch-all", { type: "Limited", shares: 5 })));
  t.deepEqual([other.spec!["shares"], other.metadata.annotations![KEY]], [5, "true"]);
});

test("what an older server made for itself goes, what people made stays", async (t) => {
  const plane = await controlPlane(t);
  const group = "flowcontrol.apiserver.k8s.io";
  const store = plane.store(group, "prioritylevelconfigurations");
  const spec = { type: "Limited", limited: { limitResponse: { type: "Reject" } } };
  for (const [name, metadata] of Object.entries({
    current: said("true"),
    former: said("true"),
    kept: said("false"),
    mine: {},
  })) {
    await plane.create(group, "prioritylevelconfigurations", level(name, spec, metadata));
  }
  await removeFormerFlows(store, plane.clock, [level("current", spec)]);
  const { items } = await store.list({ namespace: "" });
  t.deepEqual(
    items.map(({ name }) => name),
    ["current", "kept", "mine"],
  );
});
