/**
 * One EncryptionConfiguration, loaded: the providers of each resource, and their KMS plugins. A resource's
 * own entry takes precedence over its group's, and that over `*.*`.
 */
import { AesCbcTransformer } from "./aes-cbc-transformer.ts";
import { AesGcmTransformer } from "./aes-gcm-transformer.ts";
import type { EncryptedResources, NamedKey, ProviderSettings } from "./encryption-configuration.ts";
import type { EncryptionDependencies } from "./encryption-dependencies.ts";
import type { EncryptionMeter } from "./encryption-meter.ts";
import { ANY, type GroupResource, groupResourceText } from "./group-resource.ts";
import { identityTransformer } from "./identity-transformer.ts";
import type { KmsPlugin } from "./kms/open-kms-plugin.ts";
import { type PrefixedTransformer, PrefixTransformers } from "./prefix-transformers.ts";
import { SecretboxTransformer } from "./secretbox-transformer.ts";
import type { Transformer } from "./transformer.ts";

/** All providers of one configuration, until `close`. */
export class EncryptionRules {
  readonly #rules: ReadonlyMap<string, Transformer>;
  readonly plugins: readonly KmsPlugin[];

  private constructor(rules: ReadonlyMap<string, Transformer>, plugins: readonly KmsPlugin[]) {
    this.#rules = rules;
    this.plugins = plugins;
  }

  /** Resolves once every plugin was probed; rejects with an Error where the configuration can't work. */
  static async open(
    configuration: readonly EncryptedResources[],
    dependencies: EncryptionDependencies,
  ): Promise<EncryptionRules> {
    const members = new Map<string, PrefixedTransformer[]>();
    const plugins: KmsPlugin[] = [];
    try {
      for (const { resources, providers } of configuration) {
        const own: PrefixedTransformer[] = [];
        for (const provider of providers) own.push(await openProvider(provider, dependencies, plugins));
        for (const resource of resources) {
          members.set(resource, [...(members.get(resource) ?? []), ...own]);
        }
      }
    } catch (error) {
      for (const plugin of plugins) plugin.close();
      throw error;
    }
    const rules = [...members].map(
      ([resource, list]) =>
        [resource, new PrefixTransformers(list, "no matching prefix found", dependencies.meter)] as const,
    );
    return new EncryptionRules(new Map(rules), plugins);
  }

  /** undefined where values stay as they are. */
  find({ group, resource }: GroupResource): Transformer | undefined {
    const rules = this.#rules;
    return (
      rules.get(groupResourceText({ group, resource })) ??
      rules.get(groupResourceText({ group, resource: ANY })) ??
      rules.get(`${ANY}.${ANY}`)
    );
  }

  close(): void {
    for (const plugin of this.plugins) plugin.close();
  }
}

async function openProvider(
  provider: ProviderSettings,
  dependencies: EncryptionDependencies,
  plugins: KmsPlugin[],
): Promise<PrefixedTransformer> {
  switch (provider.kind) {
    case "identity":
      return { prefix: "", transformer: identityTransformer };
    case "kms": {
      const { openKmsPlugin } = await import("./kms/open-kms-plugin.ts");
      const plugin = await openKmsPlugin(provider, dependencies);
      plugins.push(plugin);
      return { prefix: `k8s:enc:kms:v2:${provider.name}:`, transformer: plugin.transformer };
    }
    case "aescbc":
      return keyed("aescbc", "AES", provider.keys, (key) => new AesCbcTransformer(key), dependencies.meter);
    case "aesgcm":
      return keyed("aesgcm", "AES", provider.keys, (key) => new AesGcmTransformer(key), dependencies.meter);
    case "secretbox":
      return keyed(
        "secretbox",
        "Secretbox",
        provider.keys,
        (key) => new SecretboxTransformer(key),
        dependencies.meter,
      );
  }
}

function keyed(
  kind: string,
  title: string,
  keys: readonly NamedKey[],
  make: (key: Uint8Array) => Transformer,
  meter: EncryptionMeter,
): PrefixedTransformer {
  const members = keys.map(({ name, secret }) => ({
    prefix: `${name}:`,
    transformer: make(Buffer.from(secret, "base64")),
  }));
  const unknown = `no matching key was found for the provided ${title} transformer`;
  return {
    prefix: `k8s:enc:${kind}:v1:`,
    transformer: new PrefixTransformers(members, unknown, meter),
  };
}
