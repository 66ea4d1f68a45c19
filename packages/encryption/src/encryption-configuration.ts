/**
 * The file of --encryption-provider-config (EncryptionConfiguration): which resources are encrypted, by which
 * providers. Decoded strictly, and validated with kube-apiserver's messages; no message shows a secret.
 */

import { aggregateText, type FieldShape, readStrictly } from "@quorate/config";
import { type JsonObject, numberIn, objectIn, objectsIn, stringIn, stringsIn, textOf } from "@quorate/object";
import { checkEncryption, kmsTimeoutMs } from "./check-encryption.ts";
import { ANY, groupResourceText, parseGroupResource } from "./group-resource.ts";

/** A key of a provider. */
export interface NamedKey {
  readonly name: string;
  /** Base64. */
  readonly secret: string;
}

/** A provider; exactly one kind of them. */
export type ProviderSettings =
  | { readonly kind: "identity" }
  | { readonly kind: "aescbc" | "aesgcm" | "secretbox"; readonly keys: readonly NamedKey[] }
  | {
      readonly kind: "kms";
      readonly apiVersion: string;
      readonly name: string;
      readonly endpoint: string;
      readonly timeoutMs: number;
      readonly cacheSize: number | undefined;
    };

/** An entry: its providers apply to each of its resources. */
export interface EncryptedResources {
  readonly resources: readonly string[];
  readonly providers: readonly ProviderSettings[];
}

const KEYS: FieldShape = { keys: [{ name: "text", secret: "text" }] };
const FORM = {
  kind: "EncryptionConfiguration",
  apiVersions: ["apiserver.config.k8s.io/v1"],
  fields: {
    resources: [
      {
        resources: ["text"],
        providers: [
          {
            aesgcm: KEYS,
            aescbc: KEYS,
            secretbox: KEYS,
            identity: {},
            kms: { apiVersion: "text", name: "text", cachesize: "number", endpoint: "text", timeout: "text" },
          },
        ],
      },
    ],
  },
} as const satisfies Parameters<typeof readStrictly>[1];
/** Compat: kube-apiserver accepts these too, since its documentation once said so. */
const FORMER = { ...FORM, kind: "EncryptionConfig", apiVersions: ["v1"] };

const KMS_V1 = "KMSv1 is deprecated and will only receive security updates going forward. Use KMSv2 instead.";

/**
 * `isReloaded`: whether the file is reloaded on change. Throws an Error that names the field and what is
 * wrong with it.
 */
export function readEncryptionConfiguration(content: unknown, isReloaded: boolean): EncryptedResources[] {
  const isFormer = stringIn(content, "kind") === FORMER.kind && stringIn(content, "apiVersion") === "v1";
  const given = readStrictly(content, isFormer ? FORMER : FORM);
  const errors = checkEncryption(given, isReloaded);
  if (errors.length > 0) throw new Error(aggregateText(errors.map(textOf)));
  const known = new Set<string>();
  return objectsIn(given, "resources").map((entry) => {
    const resources = stringsIn(entry, "resources").map((name) => {
      const resource = groupResourceText(parseGroupResource(name));
      requireUnmasked(resource, known);
      known.add(resource);
      return resource;
    });
    const providers = objectsIn(entry, "providers").map(providerOf);
    if (providers.some((provider) => provider.kind === "kms" && provider.apiVersion === "v1")) {
      throw new Error(KMS_V1);
    }
    return { resources, providers };
  });
}

/** An earlier entry for all resources of the group, or of all groups, leaves a later one without effect. */
function requireUnmasked(name: string, known: ReadonlySet<string>): void {
  const { group } = parseGroupResource(name);
  const mask = [groupResourceText({ group, resource: ANY }), `${ANY}.${ANY}`].find((rule) => known.has(rule));
  if (mask === undefined) return;
  throw new Error(`resource ${JSON.stringify(name)} is masked by earlier rule ${JSON.stringify(mask)}`);
}

function providerOf(given: JsonObject): ProviderSettings {
  for (const kind of ["aesgcm", "aescbc", "secretbox"] as const) {
    if (given[kind]) return { kind, keys: objectsIn(given[kind], "keys") as unknown as NamedKey[] };
  }
  if (!given["kms"]) return { kind: "identity" };
  const kms = objectIn(given, "kms");
  return {
    kind: "kms",
    apiVersion: stringIn(kms, "apiVersion") || "v1",
    name: stringIn(kms, "name"),
    endpoint: stringIn(kms, "endpoint"),
    timeoutMs: kmsTimeoutMs(kms),
    cacheSize: kms["cachesize"] === undefined ? undefined : numberIn(kms, "cachesize"),
  };
}
