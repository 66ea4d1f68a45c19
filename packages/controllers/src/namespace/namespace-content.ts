/**
 * Deletes the content of a namespace: pods first, since what they use must outlive them, then everything
 * else. One call is one pass; objects held by finalizers or grace periods are counted for the conditions and
 * retried later.
 */
import { messageOf } from "@quorate/base";
import { type ObjectMeta, parseTime } from "@quorate/object";
import { type ResourceStore, type StoredObject, timeSliced } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { ControllerContext } from "../controller.ts";
import type { RemoteResource, RemoteServers } from "../remote-servers.ts";
import { storedResources } from "../stored-resources.ts";
import { findServedStore, hasStatus, requireSameObject, serverContext } from "../write-as-server.ts";
import type { ContentResult } from "./namespace-conditions.ts";

/** The result of a pass, and the requeue delay in seconds (0: nothing remains). */
export interface ContentPass {
  readonly result: ContentResult;
  readonly estimateSeconds: number;
}

/** The requeue delay while finalizers remain, in seconds. */
const FINALIZER_ESTIMATE_S = 15;

/** Of one object. */
type Finalizers = ObjectMeta["finalizers"];

interface Tally {
  readonly remaining: { group: string; resource: string; count: number }[];
  readonly finalizers: Map<string, number>;
  readonly errors: string[];
  readonly undiscovered: string[];
  estimateSeconds: number;
}

/** The namespace that is emptied. */
interface Target {
  readonly namespace: string;
  readonly deletedAtMs: number;
  /** Throws a 404 if the name is no longer this namespace's. */
  readonly confirm: () => Promise<void>;
}

function isPods({ group, resource }: ResourceTable): boolean {
  return group === "" && resource === "pods";
}

async function listAll(store: ResourceStore, namespace: string): Promise<readonly StoredObject[]> {
  return (await store.list({ namespace })).items;
}

/** The longest grace period of pods that run, while it has not passed since the namespace's deletion. */
async function graceSeconds(pods: readonly StoredObject[], deletedAtMs: number, nowMs: number) {
  let longest = 0;
  for await (const pod of timeSliced(pods)) {
    const phase = pod.valueAt("status.phase");
    if (phase === "Succeeded" || phase === "Failed") continue;
    longest = Math.max(longest, Number(pod.valueAt("spec.terminationGracePeriodSeconds") ?? 0));
  }
  return nowMs - deletedAtMs >= longest * 1000 ? 0 : longest;
}

async function emptyResource(
  { stores, clock }: ControllerContext,
  resource: ResourceTable,
  { namespace, deletedAtMs, confirm }: Target,
  tally: Tally,
): Promise<void> {
  const store = stores.store(resource.group, resource.resource);
  const found = await listAll(store, namespace);
  if (found.length === 0) return;
  const estimate = isPods(resource) ? await graceSeconds(found, deletedAtMs, clock.wallMs()) : 0;
  const context = { ...serverContext(clock, namespace), confirmList: confirm };
  await store.deleteCollection({ namespace }, { propagationPolicy: "Background" }, context);
  const left: Finalizers[] = [];
  for await (const object of timeSliced(await listAll(store, namespace))) {
    left.push(object.metadataValue("finalizers"));
  }
  countLeft(left, { ...resource, namespace }, estimate, tally);
}

/** `estimate`: the seconds left of their grace periods. */
function countLeft(
  left: readonly Finalizers[],
  { group, version, resource, namespace }: RemoteResource & { readonly namespace: string },
  estimate: number,
  tally: Tally,
): void {
  if (left.length === 0) return;
  tally.remaining.push({ group, resource, count: left.length });
  let isHeld = false;
  for (const finalizers of left) {
    for (const finalizer of finalizers ?? []) {
      isHeld = true;
      tally.finalizers.set(finalizer, (tally.finalizers.get(finalizer) ?? 0) + 1);
    }
  }
  tally.estimateSeconds = Math.max(tally.estimateSeconds, estimate || (isHeld ? FINALIZER_ESTIMATE_S : 0));
  if (estimate > 0 || isHeld) return;
  tally.errors.push(
    `unexpected items still remain in namespace: ${namespace} for gvr: ${group}/${version}, Resource=${resource}`,
  );
}

/** Deletes the content in aggregated API servers. */
async function emptyRemote(
  remote: RemoteServers,
  { namespace, confirm }: Target,
  tally: Tally,
): Promise<void> {
  const { known, unknown } = await remote.namespaced();
  tally.undiscovered.push(...unknown);
  tally.errors.push(...unknown.map((one) => `discovery failed for ${one}`));
  await Promise.all(
    known.map(async (resource) => {
      try {
        await confirm();
        const left = (await remote.empty(resource, namespace)).map(({ metadata }) => metadata.finalizers);
        countLeft(left, { ...resource, namespace }, 0, tally);
      } catch (error) {
        tally.errors.push(messageOf(error));
      }
    }),
  );
}

async function attempt(
  context: ControllerContext,
  resource: ResourceTable,
  target: Target,
  tally: Tally,
): Promise<void> {
  try {
    await emptyResource(context, resource, target, tally);
  } catch (error) {
    // The namespace may have been removed during the pass, or a CRD with its custom resources.
    if (!hasStatus(error, 404)) tally.errors.push(messageOf(error));
  }
}

/** Safety: the custom resources of an unreadable CRD are not served, and would outlive their namespace. */
async function findUnreadableCrd({ stores }: ControllerContext): Promise<string | undefined> {
  const crds = findServedStore(stores, "apiextensions.k8s.io", "customresourcedefinitions");
  try {
    await crds?.list({ namespace: "", resourceVersion: "0" });
    return undefined;
  } catch (error) {
    return `custom resources may remain, since the CRDs can't be listed: ${messageOf(error)}`;
  }
}

/** One pass over a terminating namespace. `remote`: aggregated API servers that may store objects in it. */
export async function deleteNamespaceContent(
  context: ControllerContext,
  metadata: ObjectMeta,
  remote: RemoteServers | undefined,
): Promise<ContentPass> {
  const target: Target = {
    namespace: metadata.name!,
    deletedAtMs: parseTime(metadata.deletionTimestamp!),
    confirm: () => requireSameObject(context.stores.store("", "namespaces"), metadata),
  };
  const tally: Tally = {
    remaining: [],
    finalizers: new Map(),
    errors: [],
    undiscovered: [],
    estimateSeconds: 0,
  };
  const resources = storedResources(context.schema, ["list", "delete"]).filter((one) => one.namespaced);
  const unreadableCrd = await findUnreadableCrd(context);
  const pods = resources.find(isPods);
  if (pods) await attempt(context, pods, target, tally);
  if (tally.remaining.length === 0 && tally.errors.length === 0) {
    // Concurrently: the reads share a ReadIndex round, the deletions a log batch. Bound: the resources.
    const others = resources.filter((resource) => resource !== pods);
    await Promise.all([
      ...others.map((resource) => attempt(context, resource, target, tally)),
      ...(remote ? [emptyRemote(remote, target, tally)] : []),
    ]);
  }
  if (unreadableCrd) tally.errors.push(unreadableCrd);
  return { result: tally, estimateSeconds: tally.estimateSeconds };
}
