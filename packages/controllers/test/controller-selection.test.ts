import { EventEmitter, once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { ManualClock } from "@quorate/base";
import test from "ava";
import { CONTROLLER_NAMES, selectControllers } from "../src/controller-selection.ts";
import { StandbyControllers } from "../src/standby-controllers.ts";
import { serverContext } from "../src/write-as-server.ts";
import { controlPlane } from "./support/control-plane.ts";

test("a star selects all, a minus takes one away, and the first word for a name counts", (t) => {
  t.deepEqual([...selectControllers(["*"]).enabled], [...CONTROLLER_NAMES]);
  t.false(selectControllers(["*", "-namespace-controller"]).enabled.has("namespace-controller"));
  t.true(selectControllers(["*", "-namespace-controller"]).enabled.has("garbage-collector-controller"));
  t.deepEqual([...selectControllers(["namespace-controller"]).enabled], ["namespace-controller"]);
  t.deepEqual([...selectControllers(["-namespace-controller", "namespace-controller"]).enabled], []);
  const { named } = selectControllers(["*", "-serviceaccount-controller", ...CONTROLLER_NAMES.slice(1, 3)]);
  t.deepEqual([...named], ["garbage-collector-controller"]);
});

test("a name that no controller has is rejected with the names that there are", (t) => {
  const error = t.throws(() => selectControllers(["*", "-nobody"]), {
    message: /"nobody".*namespace-controller/,
  });
  t.is((error as { code?: string }).code, "BAD_FLAGS");
});

test("controllers pause while kube-controller-manager renews its Lease, by any clock", async (t) => {
  const plane = await controlPlane(t);
  const leases = plane.store("coordination.k8s.io", "leases");
  const metadata = { name: "kube-controller-manager", namespace: "kube-system" };
  const write = (spec: Record<string, string | number>) =>
    leases.update(
      metadata.namespace,
      metadata.name,
      (lease) => ({ ...lease!, spec: { ...lease!.spec, ...spec } }),
      serverContext(plane.clock, metadata.namespace),
    );
  const events = new EventEmitter();
  const calls: string[] = [];
  const call = (name: string) => void events.emit(name, calls.push(name));
  const standby = new StandbyControllers(
    { ...plane, log: (_level, message) => events.emit("log", message) },
    [{ name: "one", start: () => call("start"), stop: async () => call("stop") }],
  );
  const keepAlive = setInterval(() => {}, 1_000);
  t.teardown(() => clearInterval(keepAlive));
  const after = (event: string, action: () => unknown) => Promise.all([once(events, event), action()]);

  const spec = { holderIdentity: "a", leaseDurationSeconds: 60, renewTime: "2001-01-01T00:00:00.000000Z" };
  const lease = { kind: "Lease", apiVersion: "coordination.k8s.io/v1", metadata, spec };
  await plane.create("coordination.k8s.io", "leases", lease);
  await after("start", () => standby.start());
  await after("stop", () => write({ renewTime: "2001-01-01T00:00:02.000000Z" }));
  await after("start", () => write({ holderIdentity: "" }));
  await after("stop", () => write({ holderIdentity: "b", renewTime: "2101-01-01T00:00:00.000000Z" }));
  // A member that becomes the leader again starts nothing.
  await standby.stop();
  await after("log", () => standby.start());
  t.deepEqual(calls, ["start", "stop", "start", "stop"]);
  await after("start", () => write({ leaseDurationSeconds: 1 }));
  await standby.stop();
  t.is(calls.at(-1), "stop");
});

test("controllers stay paused while the store can't confirm that the Lease has expired", async (t) => {
  const plane = await controlPlane(t);
  const clock = new ManualClock(Date.UTC(2026, 0, 1));
  await plane.create("coordination.k8s.io", "leases", {
    kind: "Lease",
    apiVersion: "coordination.k8s.io/v1",
    metadata: { name: "kube-controller-manager", namespace: "kube-system" },
    spec: { holderIdentity: "a", leaseDurationSeconds: 15, renewTime: "2026-01-01T00:00:00.000000Z" },
  });
  const events = new EventEmitter();
  const calls: string[] = [];
  const standby = new StandbyControllers({ ...plane, clock, log: () => events.emit("log") }, [
    { name: "one", start: () => void events.emit("start", calls.push("start")), stop: async () => {} },
  ]);
  t.teardown(() => standby.stop());
  await Promise.all([once(events, "log"), standby.start()]);
  const latest = plane.stores.latest;
  plane.stores.latest = async (resource) => {
    calls.push(`no ${resource?.resource}`);
    throw new Error("cut off");
  };
  for (const ms of [30_000, 1_000]) {
    clock.advance(ms);
    await nextTurn();
  }
  plane.stores.latest = latest;
  await Promise.all([once(events, "start"), clock.advance(1_000)]);
  t.deepEqual(calls, ["no leases", "no leases", "start"]);
});
