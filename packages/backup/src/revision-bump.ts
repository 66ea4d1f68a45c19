/** How far a restore moves the revision, so that it passes all that clients have seen (ADR 0016). */
import { CodedError } from "@quorate/base";
import { StoppedDirectory } from "@quorate/disk";
import { RESTORE_REVISION_BUMP, readMarks, readMetaRecords } from "@quorate/mvcc";

/** The multiple of a billion that takes `revision` past `seen`. */
export function bumpPast(revision: number, seen = 0): number {
  // Rounded, so that members which are restored one after the other get the same; half a billion is the
  // margin.
  return (Math.round(Math.max(0, seen - revision) / RESTORE_REVISION_BUMP) + 1) * RESTORE_REVISION_BUMP;
}

/** The revision of a stopped member's applied state. Writes nothing; rejects if it is damaged. */
export async function revisionOfDirectory(path: string): Promise<number> {
  const directory = await StoppedDirectory.open(path);
  try {
    const { store } = await directory.openState();
    const meta = await readMetaRecords(store);
    // Safety: a state whose files are lost opens as an empty one.
    if (meta.size === 0) throw new CodedError("STATE_DAMAGED", "it holds no state");
    return readMarks(meta).revision;
  } finally {
    await directory.close();
  }
}
