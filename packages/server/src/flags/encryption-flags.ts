/** The encryption-at-rest flags of `quorate serve`, with kube-apiserver's names. */
import { resolve } from "node:path";
import type { AccessSettings } from "@quorate/apiserver";
import { CodedError, messageOf } from "@quorate/base";
import { configurationSource } from "../configuration/configuration-source.ts";
import type { FlagRow } from "./flag-rows.ts";
import { boolean } from "./flag-values.ts";

/** The parsed flags, as commander returns them. */
export interface EncryptionFlags {
  readonly encryptionProviderConfig?: string;
  readonly encryptionProviderConfigAutomaticReload: boolean;
}

/** The flag's name, for messages about reloads. */
export const ENCRYPTION_FLAG = "--encryption-provider-config";

/** Listed under a heading of their own. */
export const ENCRYPTION_FLAGS: readonly FlagRow[] = [
  [`${ENCRYPTION_FLAG} <file>`, "encryption at rest (EncryptionConfiguration)"],
  [`${ENCRYPTION_FLAG}-automatic-reload [boolean]`, "reload that file on change", boolean, false],
];

/** Reads the file; throws BAD_FLAGS that names it and what is wrong in it. */
export async function readEncryptionSettings(flags: EncryptionFlags): Promise<AccessSettings["encryption"]> {
  const { encryptionProviderConfig: file, encryptionProviderConfigAutomaticReload: isReloaded } = flags;
  if (file === undefined) {
    if (!isReloaded) return undefined;
    const why = `${ENCRYPTION_FLAG}-automatic-reload must be set with ${ENCRYPTION_FLAG}`;
    throw new CodedError("BAD_FLAGS", why);
  }
  const path = resolve(file);
  const read = await configurationSource(ENCRYPTION_FLAG, path).read();
  const { readEncryptionConfiguration } = await import("@quorate/encryption");
  try {
    readEncryptionConfiguration(read.content, isReloaded);
  } catch (error) {
    throw new CodedError("BAD_FLAGS", `${ENCRYPTION_FLAG} ${path}: ${messageOf(error)}`);
  }
  return { ...read, path, isReloaded };
}
