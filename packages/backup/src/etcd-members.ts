/** Reads the membership from an etcd database. */
import { parseJsonInt64 } from "@quorate/base";
import type { BoltFile } from "@quorate/disk";
import { EMPTY_CONF, type MemberAttributes, MemberBook } from "@quorate/replica";
import { BUCKET, backupDamaged } from "./etcd-schema.ts";

interface MemberJson {
  readonly id: number | string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
  readonly name?: string;
  readonly clientURLs?: readonly string[];
}

/**
 * Compat: the database's conf state is ignored, since after a restore it is the previous cluster's. Rejects
 * with BACKUP_DAMAGED.
 */
export async function readEtcdMembers(file: BoltFile): Promise<MemberBook> {
  const members: (MemberAttributes & { readonly isLearner: boolean })[] = [];
  for await (const entries of file.entries(BUCKET.members)) {
    for (const [, value] of entries) members.push(memberOf(Buffer.from(value).toString()));
  }
  const removed: bigint[] = [];
  for await (const entries of file.entries(BUCKET.membersRemoved)) {
    for (const [key] of entries) removed.push(BigInt(`0x${Buffer.from(key)}`));
  }
  const idsOf = (isLearner: boolean): readonly bigint[] =>
    members.filter((member) => member.isLearner === isLearner).map(({ id }) => id);
  return MemberBook.of({ ...EMPTY_CONF, voters: idsOf(false), learners: idsOf(true) }, members, removed);
}

function memberOf(text: string): MemberAttributes & { readonly isLearner: boolean } {
  try {
    const { id, name, peerURLs, clientURLs, isLearner } = parseJsonInt64(text) as MemberJson;
    if (/^\d+$/.test(String(id)) && Array.isArray(peerURLs)) {
      const urls = { peerUrls: peerURLs as string[], clientUrls: clientURLs ?? [] };
      return { id: BigInt(id), name: name ?? "", ...urls, isLearner: isLearner === true };
    }
  } catch {
    // Reported below.
  }
  throw backupDamaged(`it describes a member as ${JSON.stringify(text)}`);
}
