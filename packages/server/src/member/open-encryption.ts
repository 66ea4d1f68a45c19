/** Sets up encryption at rest for one API server process, if it is configured. */

import { CodedError, messageOf } from "@quorate/base";
import type { RunningEncryption } from "@quorate/encryption";
import { configurationSource } from "../configuration/configuration-source.ts";
import { ENCRYPTION_FLAG } from "../flags/encryption-flags.ts";
import type { ApiServerDependencies } from "./api-server.ts";
import type { ApiServerSettings } from "./api-server-settings.ts";

/** Undefined without encryption; rejects with BAD_FLAGS where the configuration can't work. */
export async function openEncryptionOf(
  { access, keyPrefix, serverId = "" }: ApiServerSettings,
  {
    kv,
    schema,
    clock,
    log,
    metrics,
    reloaded,
  }: Pick<ApiServerDependencies, "kv" | "schema" | "clock" | "log" | "metrics" | "reloaded">,
): Promise<RunningEncryption | undefined> {
  const settings = access?.encryption;
  if (settings === undefined) return undefined;
  const { openEncryption } = await import("@quorate/encryption");
  const source = configurationSource(ENCRYPTION_FLAG, settings.path);
  try {
    return await openEncryption(settings, {
      kv,
      schema,
      clock,
      log,
      source,
      serverId,
      meter: metrics,
      root: keyPrefix,
      reloaded: (encryption) => reloaded?.({ encryption }),
    });
  } catch (error) {
    throw new CodedError("BAD_FLAGS", `${ENCRYPTION_FLAG} ${settings.path}: ${messageOf(error)}`);
  }
}
