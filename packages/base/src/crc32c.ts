/** CRC-32C (Castagnoli), which etcd's hashes and LevelDB's checksums are made of. */

/** Bytes taken in one step: part n of the table has the effect of a byte with n more behind it. */
const SLICES = 16;
/** Below it a view costs more than it saves. */
const WORDS_BYTES_MIN = 32;
const TABLE = makeTable();
/** The register before the first byte. */
export const CRC32C_START = -1;

/** The register after `bytes`; the checksum is its complement, see `crc32cOf`. */
export function crc32c(register: number, bytes: Uint8Array): number {
  let crc = register;
  let i = 0;
  if (bytes.length >= WORDS_BYTES_MIN) {
    i = bytes.length - (bytes.length % SLICES);
    crc = crc32cOfWords(crc, new DataView(bytes.buffer, bytes.byteOffset, i));
  }
  for (; i < bytes.length; i++) crc = TABLE[(crc ^ bytes[i]!) & 0xff]! ^ (crc >>> 8);
  return crc;
}

function crc32cOfWords(register: number, words: DataView): number {
  const table = TABLE;
  let crc = register;
  for (let i = 0, end = words.byteLength; i < end; i += SLICES) {
    crc =
      effectOf(table, 0xc00, words.getInt32(i, true) ^ crc) ^
      effectOf(table, 0x800, words.getInt32(i + 4, true)) ^
      effectOf(table, 0x400, words.getInt32(i + 8, true)) ^
      effectOf(table, 0, words.getInt32(i + 12, true));
  }
  return crc;
}

/** Of four bytes, by the four parts of the table from `at` on. */
function effectOf(table: Int32Array, at: number, word: number): number {
  return (
    table[at + 0x300 + (word & 0xff)]! ^
    table[at + 0x200 + ((word >>> 8) & 0xff)]! ^
    table[at + 0x100 + ((word >>> 16) & 0xff)]! ^
    table[at + (word >>> 24)]!
  );
}

/** The checksum that a register stands for. */
export function crc32cOf(register: number): number {
  return ~register >>> 0;
}

function makeTable(): Int32Array {
  const table = new Int32Array(256 * SLICES);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
    table[byte] = crc;
  }
  for (let at = 256; at < table.length; at++) {
    const shorter = table[at - 256]!;
    table[at] = table[shorter & 0xff]! ^ (shorter >>> 8);
  }
  return table;
}
