/**
 * Checks every block of a LevelDB table against its checksum. LevelDB writes those checksums, but its binding
 * for Node has no option to verify them: it skips what it can't parse, and aborts the process on some of it.
 *
 * LevelDB's doc/table_format.md: data blocks, meta blocks, the metaindex, the index, and a footer with the
 * handles (offset, size) of the last two. Each block is followed by its compression (1) and a masked crc32c
 * (4).
 */
import { maskedCrc } from "./level-log.ts";
import { uncompressSnappy } from "./snappy-block.ts";
import { VarintReader } from "./varint-reader.ts";

const FOOTER_BYTES = 48;
const MAGIC = Buffer.from("57fb808b247547db", "hex");
const TRAILER_BYTES = 5;
const SNAPPY = 1;

/** The block whose handle is read next; throws a RangeError that says what is wrong with it. */
function checkedBlock(table: Buffer, handle: VarintReader): Buffer {
  const [offset, size] = [handle.number(), handle.number()];
  const end = offset + size;
  if (!(end + TRAILER_BYTES <= table.length - FOOTER_BYTES)) {
    throw new RangeError("it names a block beyond its end");
  }
  if (maskedCrc(table, offset, end + 1) !== table.readUInt32LE(end + 1)) {
    throw new RangeError(`the block at offset ${offset} does not match its checksum`);
  }
  return table.subarray(offset, end + 1);
}

/** Checks the index whose handle is read next, and the blocks that it names. */
function checkIndex(table: Buffer, handle: VarintReader): void {
  const stored = checkedBlock(table, handle);
  const block = stored.at(-1) === SNAPPY ? uncompressSnappy(stored.subarray(0, -1)) : stored.subarray(0, -1);
  const restarts = block.readUInt32LE(block.length - 4);
  const entries = new VarintReader(block.subarray(0, block.length - 4 * (restarts + 1)));
  while (!entries.done) {
    // An entry: bytes of the key shared with the one before, bytes of the rest, bytes of the handle.
    entries.number();
    const keyBytes = entries.number();
    entries.number();
    entries.offset += keyBytes;
    checkedBlock(table, entries);
  }
}

/** What is wrong with the table; undefined if it is whole. */
export function findTableDamage(table: Buffer): string | undefined {
  if (table.length < FOOTER_BYTES || !table.subarray(-MAGIC.length).equals(MAGIC)) {
    return "its footer is not that of a table";
  }
  const handles = table.subarray(-FOOTER_BYTES, -MAGIC.length);
  const footer = new VarintReader(handles);
  try {
    checkIndex(table, footer);
    checkIndex(table, footer);
  } catch (error) {
    if (error instanceof RangeError) return error.message;
    throw error;
  }
  return handles.subarray(footer.offset).some((byte) => byte !== 0) ? "its footer is changed" : undefined;
}
