/**
 * Takes three members from one Kubernetes release to the next and back with --emulated-version, one member at
 * a time and under load. After each step it checks, through every member, that no acknowledged write is lost,
 * that updates keep the later release's fields, and that no member undoes another's bootstrap objects.
 */
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { startControlPlane } from "../../packages/quorate/src/index.ts";
import type { PlaneClient } from "../../packages/testing/src/plane-client.ts";
import { untilTrue } from "../../packages/testing/src/until-true.ts";
import { LATER_OBJECTS, type LaterObjects } from "./later-objects.ts";

/** Three running members. */
export interface Members {
  /** A client of each; read anew after a restart. */
  readonly clients: readonly PlaneClient[];
  /** Resolves once the member is ready again. */
  restart(index: number, minor: number): Promise<void>;
  /** Ends the leader without warning, and resolves once it is ready again with its version. */
  killLeader(): Promise<void>;
}

const WAIT_MS = 60_000;
const CONFIG_MAP = { apiVersion: "v1", kind: "ConfigMap" };
const RBAC = "rbac.authorization.k8s.io/v1";
const FLOWS = "flowcontrol.apiserver.k8s.io/v1";

/** Creates ConfigMaps through each member until `stop`. */
function startLoad(members: Members) {
  const acknowledged: string[] = [];
  let isStopped = false;
  const write = async (index: number): Promise<void> => {
    for (let count = 0; !isStopped; count++) {
      const name = `load-${index}-${count}`;
      const created = members.clients[index]!.create({ ...CONFIG_MAP, metadata: { name } });
      // A write to a member that is down may fail; it then promises nothing.
      await created.then(
        () => acknowledged.push(name),
        () => undefined,
      );
      await pause(50);
    }
  };
  const writers = Promise.all(members.clients.map((_, index) => write(index)));
  const stop = async (): Promise<void> => {
    isStopped = true;
    await writers;
  };
  return { acknowledged, stop };
}

/** One text for each rule of a ClusterRole and each subject of a ClusterRoleBinding. */
async function grantsOf(client: PlaneClient): Promise<Set<string>> {
  const roles = await client.list(RBAC, "ClusterRole");
  const bindings = await client.list(RBAC, "ClusterRoleBinding");
  return new Set(
    [...roles, ...bindings].flatMap((one) =>
      ((one["rules"] ?? one["subjects"] ?? []) as object[]).map(
        (item) => `${one.metadata.name} ${JSON.stringify(item)}`,
      ),
    ),
  );
}

/** Those of built-in versions. */
async function apiServicesOf(client: PlaneClient): Promise<string[]> {
  const labelSelector = "kube-aggregator.kubernetes.io/automanaged=onstart";
  const all = await client.list("apiregistration.k8s.io/v1", "APIService", { labelSelector });
  return all.map(({ metadata }) => metadata.name);
}

/** Changes if a flow schema or priority level is deleted or gets another spec. */
async function flowsOf(client: PlaneClient): Promise<string[]> {
  const kinds = ["FlowSchema", "PriorityLevelConfiguration"];
  const all = await Promise.all(kinds.map((kind) => client.list(FLOWS, kind)));
  return all.flat().map(({ metadata }) => `${metadata.name} ${metadata.uid} ${metadata.generation}`);
}

/** Waits until the cluster has the grants and APIServices of a new cluster of that version. */
async function untilBootstrappedAs(client: PlaneClient, minor: number): Promise<void> {
  const fresh = await startControlPlane({ flags: [`--emulated-version=1.${minor}`] });
  const [grants, services] = await Promise.all([grantsOf(fresh.client), apiServicesOf(fresh.client)]).finally(
    fresh.stop,
  );
  await untilTrue(async () => {
    const found = await grantsOf(client);
    assert.deepEqual(
      [...grants].filter((grant) => !found.has(grant)),
      [],
    );
    assert.deepEqual(await apiServicesOf(client), services);
    return true;
  }, WAIT_MS);
}

async function createLaterObjects(client: PlaneClient, { fields, resource }: LaterObjects): Promise<void> {
  for (const [object] of fields) await client.create(object);
  if (!resource) return;
  const { apiVersion, kind, metadata } = await client.create(resource[0]);
  const ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: metadata.uid }];
  await client.create({ ...CONFIG_MAP, metadata: { name: "dependent", ownerReferences } });
}

/** Changes each object in three ways; `mark` makes each change a real write. */
async function checkLaterObjects(client: PlaneClient, later: LaterObjects, isLater: boolean, mark: string) {
  for (const [object, text] of later.fields) {
    const { apiVersion, kind } = object;
    // A controller may write the status between the two.
    await untilTrue(async () => {
      const patched = await client.patch(object, { metadata: { labels: { patched: mark } } });
      return client.replace({
        ...patched,
        metadata: { ...patched.metadata, annotations: { replaced: mark } },
      });
    }, WAIT_MS);
    await client.apply({
      apiVersion,
      kind,
      metadata: { name: object.metadata.name, labels: { applied: mark } },
    });
    const spec = JSON.stringify((await client.get(object))["spec"]);
    assert.ok(spec.includes(text), `${kind} has lost ${text}`);
  }
  for (const object of later.rejected ?? []) {
    await assert.rejects(client.create(object), { code: 422, message: /failed rule/ });
  }
  if (!later.resource) return;
  const served = client.request("GET", later.resource[1]);
  await (isLater ? served : assert.rejects(served, { code: 404 }));
  // The garbage collector of an older leader must not take a hidden owner for a deleted one.
  await client.get({ ...CONFIG_MAP, name: "dependent" });
}

/** The members run `from` at the start. Rejects at a violation; resolves with the number of writes. */
export async function upgradeAndRollBack(
  members: Members,
  from: number,
  note: (line: string) => void,
): Promise<number> {
  const to = from + 1;
  const later = LATER_OBJECTS.get(to)!;
  const minors = members.clients.map(() => from);
  const first = () => members.clients[0]!;
  await untilBootstrappedAs(first(), from);
  const flows = await flowsOf(first());
  let grants = await grantsOf(first());
  let steps = 0;
  const load = startLoad(members);
  const check = async (what: string): Promise<void> => {
    const enough = load.acknowledged.length + 10;
    await untilTrue(() => load.acknowledged.length >= enough, WAIT_MS);
    const acknowledged = [...load.acknowledged];
    for (const [index, client] of members.clients.entries()) {
      const { emulationMinor } = (await client.request("GET", "/version")) as { emulationMinor: string };
      assert.equal(Number(emulationMinor), minors[index]);
      const names = new Set((await client.list("v1", "ConfigMap")).map(({ metadata }) => metadata.name));
      assert.deepEqual(
        acknowledged.filter((name) => !names.has(name)),
        [],
        "acknowledged writes are lost",
      );
      await checkLaterObjects(client, later, minors[index] === to, `step-${steps++}`);
    }
    const now = await grantsOf(first());
    assert.deepEqual(
      [...grants].filter((grant) => !now.has(grant)),
      [],
      "grants were removed",
    );
    grants = now;
    assert.deepEqual(await flowsOf(first()), flows);
    note(`${what}: ${minors.map((minor) => `1.${minor}`).join(" ")}, ${acknowledged.length} writes`);
  };
  try {
    for (const [round, minor] of [to, from].entries()) {
      for (const index of minors.keys()) {
        await members.restart(index, minor);
        minors[index] = minor;
        if (round === 0 && index === 0) await createLaterObjects(first(), later);
        if (index === 1) await members.killLeader();
        await check(index === 1 ? "restarted member 2, killed the leader" : `restarted member ${index + 1}`);
      }
      await untilBootstrappedAs(first(), minor);
    }
    await members.restart(0, to);
    minors[0] = to;
    await check("restarted member 1, whose objects are visible again");
  } finally {
    await load.stop();
  }
  return load.acknowledged.length;
}
