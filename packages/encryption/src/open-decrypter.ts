/** Decrypts stored values without a store, for commands that read a backup. */
import { SystemClock, silent } from "@quorate/base";
import type { ConfigurationFile } from "@quorate/config";
import { readEncryptionConfiguration } from "./encryption-configuration.ts";
import { noEncryptionMeter } from "./encryption-meter.ts";
import { EncryptionRules } from "./encryption-rules.ts";
import { type GroupResource, groupResourceText } from "./group-resource.ts";

/** The providers of a configuration, until `close`. */
export interface Decrypter {
  /** Rejects if no provider can decrypt the value. */
  decrypt(resource: GroupResource, key: Uint8Array, value: Uint8Array): Promise<Uint8Array>;
  close(): void;
}

/** Rejects with an Error if the configuration can't work. */
export async function openDecrypter({ content }: ConfigurationFile): Promise<Decrypter> {
  const dependencies = { clock: new SystemClock(), log: silent, meter: noEncryptionMeter, recovered() {} };
  const rules = await EncryptionRules.open(readEncryptionConfiguration(content, false), dependencies);
  return {
    async decrypt(resource, key, value) {
      const place = { key: Buffer.from(key), resource: groupResourceText(resource) };
      return (await rules.find(resource)?.decrypt(value, place))?.value ?? value;
    },
    close: () => rules.close(),
  };
}
