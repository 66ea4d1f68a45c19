/** Turns the store's keys and values into objects as an API server would: encrypted, JSON or protobuf. */
import { openDecrypter } from "@quorate/encryption";
import { builtinSchema } from "@quorate/kinds";
import { type KubernetesObject, parseJson } from "@quorate/object";
import { decodeStoredValue } from "@quorate/registry";
import { STORE_DEFAULTS } from "@quorate/registry/store-defaults";
import { readEncryptionSettings } from "../flags/encryption-flags.ts";

interface NamedResource {
  readonly group: string;
  readonly plural: string;
}

/** A reader of stored values, until `close`. */
export interface StoredValues {
  /** What all keys begin with; like each prefix, it ends with a slash. */
  readonly root: string;
  prefixOf(resource: NamedResource): string;
  /** Rejects with an Error for a value that can't be decrypted or decoded. */
  decode(resource: NamedResource, kv: { key: Uint8Array; value: Uint8Array }): Promise<KubernetesObject>;
  close(): void;
}

/** The arguments are the cluster's `--etcd-prefix` and `--encryption-provider-config`. */
export async function openStoredValues(
  keyPrefix: string = STORE_DEFAULTS.root,
  encryptionProviderConfig?: string,
): Promise<StoredValues> {
  const flags = { encryptionProviderConfig, encryptionProviderConfigAutomaticReload: false };
  const settings = await readEncryptionSettings(flags);
  const decrypter = settings && (await openDecrypter(settings));
  const schema = builtinSchema({ isEnabled: () => true });
  const tables = [...schema.knownResources()];
  const findTable = ({ group, plural }: NamedResource) =>
    tables.find((table) => table.group === group && table.resource === plural);
  const root = `${keyPrefix.replace(/\/+$/, "")}/`;
  return {
    root,
    prefixOf: (resource) =>
      root +
      (findTable(resource)?.keyPrefix.slice(STORE_DEFAULTS.root.length + 1) ??
        `${resource.group}/${resource.plural}/`),
    async decode(resource, { key, value }) {
      const { group, plural } = resource;
      const plain = Buffer.from((await decrypter?.decrypt({ group, resource: plural }, key, value)) ?? value);
      if (plain.toString("latin1", 0, 8) === "k8s:enc:") {
        throw new Error("it is encrypted at rest: give the cluster's --encryption-provider-config");
      }
      const table = findTable(resource);
      if (table) return decodeStoredValue(schema, table, plain);
      return parseJson(plain.toString()) as KubernetesObject;
    },
    close: () => decrypter?.close(),
  };
}
