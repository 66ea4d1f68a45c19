/** One key management plugin of a configuration, with the loop that follows it. */
import type { ProviderSettings } from "../encryption-configuration.ts";
import type { EncryptionGround } from "../encryption-ground.ts";
import { KmsService } from "./kms-service.ts";
import { KmsTransformer } from "./kms-transformer.ts";
import { ReadKeys } from "./read-keys.ts";
import { WriteKeys } from "./write-keys.ts";

/** A plugin in use. */
export interface KmsPlugin {
  readonly name: string;
  readonly transformer: KmsTransformer;
  /** Rejects with the reason where it is not well. */
  check(): Promise<void>;
  close(): void;
}

/** Resolves once the plugin was asked for its key, whether it answered or not. */
export async function openKmsPlugin(
  settings: Extract<ProviderSettings, { kind: "kms" }>,
  { clock, log, meter, recovered }: EncryptionGround,
): Promise<KmsPlugin> {
  const { name } = settings;
  const service = new KmsService(settings, meter);
  const writeKeys = new WriteKeys({ name, service, clock, log, meter, recovered });
  const readKeys = new ReadKeys(name, service, clock, meter);
  await writeKeys.start();
  return {
    name,
    transformer: new KmsTransformer(name, writeKeys, readKeys, meter),
    check: () => writeKeys.check(),
    close: () => {
      writeKeys.stop();
      service.close();
    },
  };
}
