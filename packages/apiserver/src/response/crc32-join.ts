/** The CRC-32 of joined bytes from those of their parts, by arithmetic on polynomials over GF(2). */

/** CRC-32's polynomial and the polynomial 1, with x^0 in the highest bit. */
const POLYNOMIAL = 0xedb8_8320;
const ONE = 0x8000_0000;

function multiply(a: number, b: number): number {
  let product = 0;
  for (let rest = a | 0, term = b; rest !== 0; rest <<= 1) {
    if (rest < 0) product ^= term;
    term = (term >>> 1) ^ (term & 1 ? POLYNOMIAL : 0);
  }
  return product >>> 0;
}

/** What a part does to the checksum of all that precedes it: x^(8 * length). */
export function crc32Shift(length: number): number {
  let shift = ONE;
  for (let rest = length, square = ONE >>> 8; rest > 0; rest = Math.floor(rest / 2)) {
    if (rest % 2 === 1) shift = multiply(shift, square);
    square = multiply(square, square);
  }
  return shift;
}

/** The checksum after a part, which has the checksum `next` and the `crc32Shift` of its length. */
export function joinCrc32(before: number, next: number, shift: number): number {
  return (multiply(shift, before) ^ next) >>> 0;
}
