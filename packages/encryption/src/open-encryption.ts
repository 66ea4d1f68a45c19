/** Encryption at rest of one process: the encrypting Kv, configuration reloads, and KMS health checks. */

import { type Clock, type Log, messageOf } from "@quorate/base";
import {
  aggregateText,
  type ConfigurationFile,
  type ConfigurationSource,
  ReloadedFile,
} from "@quorate/config";
import type { Meter } from "@quorate/metrics";
import type { Kv } from "@quorate/mvcc";
import { STORE_DEFAULTS } from "@quorate/registry/store-defaults";
import type { SchemaRegistry } from "@quorate/schema";
import { EncryptedKv } from "./encrypted-kv.ts";
import { readEncryptionConfiguration } from "./encryption-configuration.ts";
import { noEncryptionMeter } from "./encryption-meter.ts";
import { encryptionMetrics } from "./encryption-metrics.ts";
import { EncryptionRules } from "./encryption-rules.ts";
import { KeyResources } from "./key-resources.ts";

/** Plain data: the file of --encryption-provider-config, which holds keys in the clear. */
export interface EncryptionSettings extends ConfigurationFile {
  readonly path: string;
  /** Whether the file is reloaded on change. */
  readonly isReloaded: boolean;
}

/** Its dependencies. */
export interface EncryptionOptions {
  readonly kv: Kv;
  readonly schema: SchemaRegistry;
  /** What the keys of all objects begin with; default `/registry`. */
  readonly root?: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly meter?: Meter;
  /** Identifies this server in metrics. */
  readonly serverId?: string;
  /** Reads the file for reloads. */
  readonly source: ConfigurationSource;
  /** Called with the settings in effect after each reload. */
  readonly reloaded?: (settings: EncryptionSettings) => void;
}

/** An encrypted store. */
export interface EncryptedStore {
  /** Values are in the clear here. */
  readonly kv: Kv;
  /** Whether what is stored under a key would be written in another way now. */
  isStale(key: string): Promise<boolean>;
}

/** The encrypted main store, and the configuration in use. */
export interface RunningEncryption extends EncryptedStore {
  /** Encrypts another store by the same configuration and its reloads. */
  encrypt(stored: Kv): EncryptedStore;
  /** The health checks, under kube-apiserver's names. */
  readonly checks: readonly { readonly name: string; readonly check: () => Promise<void> }[];
  close(): void;
}

/** Plugins of a former configuration live on while requests may still use them. */
const GRACE_MS = 30_000;
const RELOAD_HOOK = "start-encryption-provider-config-automatic-reload";

/** Resolves once the plugins were probed; rejects with an Error where the configuration can't work. */
export async function openEncryption(
  settings: EncryptionSettings,
  { kv: stored, schema, root = STORE_DEFAULTS.root, clock, log, source, ...options }: EncryptionOptions,
): Promise<RunningEncryption> {
  const { meter: given, serverId = "" } = options;
  const meter = given ? encryptionMetrics(given, serverId) : noEncryptionMeter;
  const inUse: EncryptedKv[] = [];
  const recovered = (): void => {
    for (const kv of inUse) kv.rereadUnreadable();
  };
  const dependencies = { clock, log, meter, recovered };
  const open = ({ content }: ConfigurationFile): Promise<EncryptionRules> =>
    EncryptionRules.open(readEncryptionConfiguration(content, settings.isReloaded), dependencies);
  let rules = await open(settings);
  const resources = new KeyResources(schema, `${root}/`);
  const encrypt = (plain: Kv): EncryptedStore => {
    const kv = new EncryptedKv(plain, resources, rules, log);
    inUse.push(kv);
    return { kv, isStale: (key) => kv.isStale(key) };
  };
  meter.configured(settings.hash);
  const apply = async (file: ConfigurationFile): Promise<void> => {
    const next = await open(file);
    try {
      await checkPlugins(next);
    } catch (error) {
      next.close();
      throw error;
    }
    const former = rules;
    for (const kv of inUse) kv.replaceRules(next);
    rules = next;
    clock.setTimer(GRACE_MS, () => former.close());
    options.reloaded?.({ ...settings, ...file });
  };
  const reloader = settings.isReloaded
    ? new ReloadedFile({
        clock,
        log,
        name: "--encryption-provider-config",
        source,
        hash: settings.hash,
        apply,
        succeeded: (hash) => {
          meter.reloaded(true);
          meter.configured(hash);
        },
        failed: () => meter.reloaded(false),
      })
    : undefined;
  const hasPlugins = rules.plugins.length > 0;
  return {
    ...encrypt(stored),
    encrypt,
    checks: [
      ...(hasPlugins || reloader ? [{ name: "kms-providers", check: () => checkPlugins(rules) }] : []),
      ...(reloader ? [{ name: `poststarthook/${RELOAD_HOOK}`, check: async () => {} }] : []),
    ],
    close: () => {
      reloader?.stop();
      rules.close();
    },
  };
}

/** One after the other, as kube-apiserver does; rejects with the errors of all that fail. */
async function checkPlugins({ plugins }: EncryptionRules): Promise<void> {
  const errors: string[] = [];
  for (const [index, plugin] of plugins.entries()) {
    await plugin.check().catch((error: unknown) => errors.push(`kms-provider-${index}: ${messageOf(error)}`));
  }
  if (errors.length > 0) throw new Error(aggregateText(errors));
}
