/** One KMS plugin of a configuration, with its status polling. */
import type { ProviderSettings } from "../encryption-configuration.ts";
import type { EncryptionDependencies } from "../encryption-dependencies.ts";
import { KmsService } from "./kms-service.ts";
import { KmsTransformer } from "./kms-transformer.ts";
import { ReadKeys } from "./read-keys.ts";
import { WriteKeys } from "./write-keys.ts";

/** A plugin in use. */
export interface KmsPlugin {
  readonly name: string;
  readonly transformer: KmsTransformer;
  /** Rejects with the reason where it is unhealthy. */
  check(): Promise<void>;
  close(): void;
}

/** Resolves after the first probe of the plugin, successful or not. */
export async function openKmsPlugin(
  settings: Extract<ProviderSettings, { kind: "kms" }>,
  dependencies: EncryptionDependencies,
): Promise<KmsPlugin> {
  const { name } = settings;
  const { clock, log, meter } = dependencies;
  const service = new KmsService(settings, meter);
  const writeKeys = new WriteKeys({ name, service, clock, log, meter });
  const readKeys = new ReadKeys(name, service, dependencies);
  await writeKeys.start();
  return {
    name,
    transformer: new KmsTransformer(name, writeKeys, readKeys, meter),
    check: () => writeKeys.check(),
    close: () => {
      writeKeys.stop();
      readKeys.stop();
      service.close();
    },
  };
}
