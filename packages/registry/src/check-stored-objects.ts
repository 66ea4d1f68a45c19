/** Reads every stored object as the watch cache does, and reports those that can't be read. */
import { BytePool, messageOf } from "@quorate/base";
import { CompiledCrd, hasCondition } from "@quorate/crd";
import type { KeyValue, Kv } from "@quorate/mvcc";
import type { KubernetesObject } from "@quorate/object";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import { CachedObject, type ForeignReader } from "./cache/cached-object.ts";
import { readPrefix } from "./cache/read-prefix.ts";
import { isEncryptedValue } from "./cache/stored-bytes.ts";
import { foreignReader } from "./read-foreign.ts";
import { STORE_DEFAULTS } from "./store-defaults.ts";

/** Pages of the keys below a prefix, always of the same revision. */
export type KeySource = (prefix: string) => AsyncIterable<readonly KeyValue[]>;

/** What to read, and how. */
export interface StoredObjectsCheck {
  readonly source: KeySource;
  readonly schema: SchemaRegistry;
  /** What the keys of all objects begin with. */
  readonly root: string;
  readonly decrypt?: (resource: ResourceTable, key: Uint8Array, value: Uint8Array) => Promise<Uint8Array>;
}

/** The result of a check. */
export interface StoredObjectsReport {
  readonly readable: number;
  readonly unreadable: readonly { readonly key: string; readonly reason: string }[];
  /** Keys of resources that are not served, such as one that Kubernetes has removed. */
  readonly unserved: readonly { readonly prefix: string; readonly keys: number }[];
}

interface Reader {
  readonly resource: ResourceTable;
  readonly foreign: ForeignReader;
}

const CRD_PREFIX = "/apiextensions.k8s.io/customresourcedefinitions/";
/** The API servers' own records, which are no API objects. */
const INTERNAL = /^\/(health$|(masterleases|peerserverleases|ranges|quorate)\/)/;

/** The keys of a running store at its present revision. */
export async function keySourceOf(kv: Kv, root: string): Promise<KeySource> {
  const { header } = await kv.range({ key: Buffer.from(`${root}/health`) });
  return (prefix) => readPrefix(kv, prefix, header.revision);
}

/** Rejects only if the source does. */
export async function checkStoredObjects(check: StoredObjectsCheck): Promise<StoredObjectsReport> {
  const { source, schema, root, decrypt } = check;
  const pool = new BytePool();
  const readers = new Map<string, Reader>();
  const addReaders = (resources: Iterable<ResourceTable>) => {
    for (const resource of resources) {
      const prefix = resource.keyPrefix.slice(STORE_DEFAULTS.root.length);
      if (resource.storageVersionHash === undefined && resource.customKind === undefined) continue;
      // Events of both API groups share their storage, and count as core Events.
      if (readers.has(prefix) && resource.group !== "") continue;
      readers.set(prefix, { resource, foreign: foreignReader(schema, resource) });
    }
  };
  const read = async (stored: KeyValue, { resource, foreign }: Reader): Promise<KubernetesObject> => {
    const isEncrypted = decrypt !== undefined && isEncryptedValue(stored.value);
    const value = Buffer.from(isEncrypted ? await decrypt(resource, stored.key, stored.value) : stored.value);
    const place = { namespace: "", name: "", revision: stored.modRevision };
    return CachedObject.ofStored(place, value, foreign, pool).decode();
  };
  const unreadable = new Map<string, string>();
  const fail = ({ key }: KeyValue, error: unknown) =>
    unreadable.set(Buffer.from(key).toString(), messageOf((error as Error).cause ?? error));

  addReaders(schema.knownResources());
  for await (const page of source(root + CRD_PREFIX)) {
    for (const stored of page) {
      try {
        const crd = await read(stored, readers.get(CRD_PREFIX)!);
        if (hasCondition(crd, "Established")) addReaders(new CompiledCrd(schema, crd, () => crd).resources);
      } catch (error) {
        fail(stored, error);
      }
    }
  }

  let readable = 0;
  const unserved = new Map<string, number>();
  for await (const page of source(`${root}/`)) {
    for (const stored of page) {
      const key = Buffer.from(stored.key).toString();
      const path = key.slice(root.length);
      if (INTERNAL.test(path) || unreadable.has(key)) continue;
      const [, first = "", second = ""] = path.split("/", 3);
      const [short, long] = [`/${first}/`, `/${first}/${second}/`];
      const reader = readers.get(short) ?? readers.get(long);
      if (reader === undefined) {
        const prefix = root + (first.includes(".") ? long : short);
        unserved.set(prefix, (unserved.get(prefix) ?? 0) + 1);
        continue;
      }
      try {
        await read(stored, reader);
        readable++;
      } catch (error) {
        fail(stored, error);
      }
    }
  }
  return {
    readable,
    unreadable: [...unreadable.keys()].sort().map((key) => ({ key, reason: unreadable.get(key)! })),
    unserved: [...unserved.keys()].sort().map((prefix) => ({ prefix, keys: unserved.get(prefix)! })),
  };
}
