/** The two sources of past states: the store's history, read through the API, and the continuous backup. */
import { CodedError, hasCode } from "@quorate/base";
import { type KubernetesObject, objectIn, parseJson, stringIn } from "@quorate/object";
import { oldestKept } from "../history/object-history.ts";
import { listPages } from "../list-pages.ts";
import { type MomentFlags, readMomentFlags } from "../snapshot/moment-flags.ts";
import { withProgressBar } from "../snapshot/with-progress-bar.ts";
import { collectionOf, type Resource, resourceName, type UndoApi } from "./undo-api.ts";

/** What to undo: an object, or a Helm release, whose resource is that of its Secrets. */
export interface Target {
  readonly resource: Resource;
  /** "" for a cluster-scoped object. */
  readonly namespace: string;
  readonly name: string;
  readonly isRelease: boolean;
}

/** One write of the target; a deletion carries the last state. */
export interface PastChange {
  readonly revision: number;
  readonly isDeletion: boolean;
  readonly object: KubernetesObject;
}

/** A source of past states. */
export interface Past {
  /** The target's writes, oldest first. */
  changes(target: Target): Promise<PastChange[]>;
  revisionAt(time: number, target: Target): Promise<number>;
  /** Rejects with API_REFUSED and the status 403 if the caller may not list them. */
  list(resource: Resource, namespace: string, revision: number): AsyncIterable<KubernetesObject>;
}

/** The flags that select and decode a backup. */
export interface BackupFlags extends MomentFlags {
  readonly encryptionProviderConfig?: string;
  readonly etcdPrefix?: string;
}

/** Bound: how long the history is searched; a watch does not say when it has reached the present. */
const SEARCH_SECONDS = 2;
const USE_BACKUP = "give --from with the cluster's --backup-url";

function explain(error: unknown): never {
  if (!hasCode(error, "API_REFUSED") || error.details?.["status"] !== 410) throw error;
  throw new CodedError("NO_HISTORY", `the history does not reach back that far: ${USE_BACKUP}`);
}

/** Reads with the caller's permissions: get, list and watch. */
export function historyPast({ client }: UndoApi): Past {
  const revisionOf = (object: unknown) => Number(stringIn(objectIn(object, "metadata"), "resourceVersion"));
  const selected = ({ resource, namespace, name, isRelease }: Target) => {
    const selector = isRelease ? "labelSelector=owner%3Dhelm,name%3D" : "fieldSelector=metadata.name%3D";
    return `${collectionOf(resource, namespace)}?${selector}${encodeURIComponent(name)}`;
  };
  return {
    async changes(target) {
      const collection = collectionOf(target.resource, target.namespace);
      const place = { collection, path: `${collection}/${encodeURIComponent(target.name)}` };
      const now = revisionOf(await client.get(selected(target)));
      const oldest = await oldestKept(client, place, [0, now], new AbortController().signal);
      const path = `${selected(target)}&watch=1&timeoutSeconds=${SEARCH_SECONDS}&resourceVersion=${oldest}`;
      const { status, text, body } = await client.request({ path });
      if (status !== 200) throw new CodedError("API_REFUSED", stringIn(body, "message"));
      return text
        .split("\n")
        .filter(Boolean)
        .map((line) => {
          const event = parseJson(line);
          const [type, object] = [stringIn(event, "type"), objectIn(event, "object")];
          if (type === "ERROR")
            throw new CodedError("API_REFUSED", `${stringIn(object, "message")}: try again`);
          const isDeletion = type === "DELETED";
          return { revision: revisionOf(object), isDeletion, object: object as unknown as KubernetesObject };
        });
    },
    async revisionAt(time, target) {
      const path = `${selected(target)}&asOf=${new Date(time).toISOString()}`;
      return revisionOf(await client.get(path).catch(explain));
    },
    async *list(resource, namespace, revision) {
      try {
        yield* listPages(client, collectionOf(resource, namespace), revision);
      } catch (error) {
        explain(error);
      }
    },
  };
}

/** Replays the backup once to find the moment, and once for the state at it. Runs `work`, and cleans up. */
export async function withBackupPast<Result>(
  flags: BackupFlags,
  work: (past: Past) => Promise<Result>,
): Promise<Result> {
  const { readKeysFromBackup } = await import("@quorate/backup/read-keys");
  const { openStoredValues } = await import("@quorate/server/stored-values");
  const { source } = readMomentFlags(undefined, flags)!;
  const values = await openStoredValues(flags.etcdPrefix, flags.encryptionProviderConfig);
  const read = (request: Parameters<typeof readKeysFromBackup>[1]) =>
    withProgressBar("Reading the backup", (progress) =>
      readKeysFromBackup(source, { timeline: flags.timeline, progress, ...request }),
    );
  let state: ReturnType<typeof read> | undefined;
  const past: Past = {
    async changes({ resource, namespace, name, isRelease }) {
      const own = isRelease ? `sh.helm.release.v1.${name}.v` : name;
      const prefix = `${values.prefixOf(resource)}${namespace && `${namespace}/`}${own}`;
      const { versions } = await read({ prefix, deletedSince: 0, keepsVersions: true });
      const changes: PastChange[] = [];
      for (const { kv, revision, isDeletion } of versions) {
        const rest = Buffer.from(kv.key).toString().slice(prefix.length);
        if (!(isRelease ? /^\d+$/ : /^$/).test(rest)) continue;
        changes.push({ revision, isDeletion, object: await values.decode(resource, kv) });
      }
      return changes;
    },
    async revisionAt(time) {
      state = read({ prefix: values.root, time });
      return (await state).revision;
    },
    async *list(resource, namespace, revision) {
      state ??= read({ prefix: values.root, revision });
      const scope = resource.isNamespaced && namespace ? `${namespace}/` : "";
      const prefix = Buffer.from(values.prefixOf(resource) + scope);
      for (const kv of (await state).kvs) {
        if (!prefix.equals(kv.key.subarray(0, prefix.length))) continue;
        yield await values.decode(resource, kv).catch((error: Error) => {
          throw new CodedError("BAD_FLAGS", `${resourceName(resource)} in the backup: ${error.message}`);
        });
      }
    },
  };
  return work(past).finally(() => values.close());
}

/**
 * The revision just before the target's last deletion began; undefined if there was none. A deletion begins
 * with a deletionTimestamp, and Helm's with the status `uninstalling`.
 */
export function revisionBeforeDeletion(changes: readonly PastChange[], target: Target): number | undefined {
  const isLeaving = ({ isDeletion, object: { metadata } }: PastChange) =>
    target.isRelease
      ? !isDeletion && metadata.labels?.["status"] === "uninstalling"
      : isDeletion || metadata.deletionTimestamp !== undefined;
  const last = changes.findLast(isLeaving);
  const first = changes.find(
    (one) => one.object.metadata.uid === last?.object.metadata.uid && isLeaving(one),
  );
  return first && first.revision - 1;
}
