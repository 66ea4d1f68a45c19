/** CRC-32C (Castagnoli), which etcd's hashes are made of. */

/** Bytes taken in one step: part n of the table has the effect of a byte with n more behind it. */
const SLICES = 8;
const TABLE = makeTable();
/** The register before the first byte. */
export const CRC32C_START = -1;

/** The register after `bytes`; the checksum is its complement, see `crc32cOf`. */
export function crc32c(register: number, bytes: Uint8Array): number {
  let crc = register;
  let i = 0;
  for (const last = bytes.length - SLICES; i <= last; i += SLICES) {
    crc =
      TABLE[0x700 + ((crc & 0xff) ^ bytes[i]!)]! ^
      TABLE[0x600 + (((crc >>> 8) & 0xff) ^ bytes[i + 1]!)]! ^
      TABLE[0x500 + (((crc >>> 16) & 0xff) ^ bytes[i + 2]!)]! ^
      TABLE[0x400 + ((crc >>> 24) ^ bytes[i + 3]!)]! ^
      TABLE[0x300 + bytes[i + 4]!]! ^
      TABLE[0x200 + bytes[i + 5]!]! ^
      TABLE[0x100 + bytes[i + 6]!]! ^
      TABLE[bytes[i + 7]!]!;
  }
  for (; i < bytes.length; i++) crc = TABLE[(crc ^ bytes[i]!) & 0xff]! ^ (crc >>> 8);
  return crc;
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
