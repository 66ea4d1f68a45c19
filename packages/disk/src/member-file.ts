/** `member.json`: the identity of a data directory. */
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { isIntact, parseJsonObject, withChecksum } from "./checked-json.ts";
import { type DiskErrorCode, diskError, fileDamaged } from "./disk-error.ts";
import { type FileSystem, writeFileAtomically } from "./file-system.ts";

/** The format that this version writes; later ones are rejected. */
export const DIRECTORY_FORMAT_VERSION = 1;
const MEMBER_FILE = "member.json";

/** Whose directory it is: fixed when it is made. */
export interface DirectoryIdentity {
  readonly formatVersion: number;
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly name: string;
  /**
   * Random, chosen when the directory is created. The cluster records it, to detect a member that comes back
   * under its ID without its data. 0n in a directory that has none.
   */
  readonly directoryId: bigint;
}

function isId(value: unknown): boolean {
  return typeof value === "string" && /^[0-9a-f]{1,16}$/i.test(value);
}

/** Undefined if there is no such file. Throws STATE_DAMAGED, or DIRECTORY_MISMATCH for a later format. */
export async function readMemberFile(
  fs: FileSystem,
  directory: string,
): Promise<DirectoryIdentity | undefined> {
  const path = join(directory, MEMBER_FILE);
  const bytes = await fs.readFile(path);
  if (!bytes) return undefined;
  const fields = parseJsonObject(bytes) ?? {};
  const { formatVersion, clusterId, memberId, name, directoryId = "0" } = fields;
  if (typeof formatVersion === "number" && formatVersion > DIRECTORY_FORMAT_VERSION) {
    throw new CodedError<DiskErrorCode>(
      "DIRECTORY_MISMATCH",
      `${path} has format ${formatVersion}, ` +
        `this version reads up to ${DIRECTORY_FORMAT_VERSION}: use a newer one`,
      { details: { path } },
    );
  }
  const isWhole =
    isIntact(fields, ["formatVersion", "clusterId", "memberId", "name", "directoryId"]) &&
    formatVersion === DIRECTORY_FORMAT_VERSION &&
    [clusterId, memberId, directoryId].every(isId);
  if (!isWhole || typeof name !== "string") throw fileDamaged(path, "it is not what was written");
  const idOf = (hex: unknown): bigint => BigInt(`0x${hex}`);
  return {
    formatVersion,
    clusterId: idOf(clusterId),
    memberId: idOf(memberId),
    name,
    directoryId: idOf(directoryId),
  };
}

/** Writes it, durably. */
export async function writeMemberFile(
  fs: FileSystem,
  directory: string,
  identity: DirectoryIdentity,
): Promise<void> {
  const content = withChecksum({
    formatVersion: identity.formatVersion,
    clusterId: identity.clusterId.toString(16),
    memberId: identity.memberId.toString(16),
    name: identity.name,
    directoryId: identity.directoryId.toString(16),
  });
  const bytes = Buffer.from(`${JSON.stringify(content, undefined, 2)}\n`);
  await writeFileAtomically(fs, directory, MEMBER_FILE, bytes).catch((error: unknown) => {
    throw diskError(error, "writing", join(directory, MEMBER_FILE));
  });
}
