/** Validates flags of `quorate serve` and the files they name as a start does, without starting anything. */
import { CodedError, messageOf } from "@quorate/base";
import {
  checkStoredObjects,
  type KeySource,
  type StoredObjectsReport,
} from "@quorate/registry/check-stored-objects";
import { STORE_DEFAULTS } from "@quorate/registry/store-defaults";
import { ETCD_FLAGS, openExternalEtcd } from "@quorate/store-server/external-etcd";
import { readCredentials } from "../member/member-api.ts";
import type { MemberOptions } from "../member/member-options.ts";
import { servedSchema } from "../member/served-schema.ts";
import { checkApiserverFlags, whyIgnored } from "./apiserver-flags.ts";
import { parseServeArgs } from "./check-serve-args.ts";
import { completeFlags } from "./complete-flags.ts";
import { ENCRYPTION_FLAG } from "./encryption-flags.ts";

/** What a member with these flags would be. */
export interface DryRun {
  readonly options: MemberOptions;
  readonly ignored: readonly (readonly [flag: string, reason: string])[];
}

/**
 * Throws for the first flag that is rejected. Certificates that a start would generate go into `scratch`;
 * nothing else is written, and no port is opened.
 */
export async function dryRun(args: readonly string[], scratch: string): Promise<DryRun> {
  const { flags, given } = parseServeArgs(args, (message) => new CodedError("BAD_FLAGS", message));
  const ignored = checkApiserverFlags({ ...flags });
  // Safety: a join would change the cluster.
  if (flags.join || flags.joinToken)
    throw new CodedError("BAD_FLAGS", "--join and --join-token can't be checked: leave them out");
  // The server that is to be replaced still holds the port.
  const changed = { ...flags, dataDir: scratch, permitPortSharing: true };
  const options = await completeFlags(changed, [...given]);
  await readCredentials(options);
  if (options.externalStore) await (await openExternalEtcd(options.externalStore, ETCD_FLAGS)).close();
  return { options, ignored: ignored.map((name) => [`--${name}`, whyIgnored(name)]) };
}

/** Reads all objects with the key prefix, API versions and encryption of a member; default: of no flags. */
export async function readAllObjects(
  open: (root: string) => Promise<KeySource>,
  settings?: MemberOptions["apiServer"],
): Promise<StoredObjectsReport> {
  const root = settings?.keyPrefix ?? STORE_DEFAULTS.root;
  const [source, schema] = await Promise.all([open(root), servedSchema(settings ?? {})]);
  const encryption = settings?.access?.encryption;
  if (!encryption) return checkStoredObjects({ source, schema, root });
  const { openDecrypter } = await import("@quorate/encryption");
  const { decrypt, close } = await openDecrypter(encryption).catch((error: unknown) => {
    throw new CodedError("ENCRYPTION_FAILED", `${ENCRYPTION_FLAG} ${encryption.path}: ${messageOf(error)}`);
  });
  return checkStoredObjects({ source, schema, root, decrypt }).finally(close);
}
