/**
 * Decompresses Snappy's block format, for the index of a LevelDB table (google/snappy,
 * format_description.txt): the length as a varint, then literals and copies of what was put out before.
 */
import { VarintReader } from "./varint-reader.ts";

const LITERAL = 0;
const SHORT_COPY = 1;
/** From here on a literal's tag says in how many bytes its length follows. */
const LONG_LITERAL = 60;

/** The bytes that were compressed. The input has passed its checksum; throws a RangeError on other input. */
export function uncompressSnappy(input: Buffer): Buffer {
  const head = new VarintReader(input);
  const output = Buffer.alloc(head.number());
  let [at, filled] = [head.offset, 0];
  const take = (bytes: number): number => {
    at += bytes;
    return input.readUIntLE(at - bytes, bytes);
  };
  while (at < input.length) {
    const tag = input[at++]!;
    const kind = tag & 3;
    const rest = tag >> 2;
    if (kind === LITERAL) {
      const length = 1 + (rest < LONG_LITERAL ? rest : take(rest - LONG_LITERAL + 1));
      for (const end = at + length; at < end; ) output[filled++] = input[at++]!;
      continue;
    }
    const length = kind === SHORT_COPY ? 4 + (rest & 7) : 1 + rest;
    const distance = kind === SHORT_COPY ? ((rest >> 3) << 8) | take(1) : take(kind === 2 ? 2 : 4);
    for (const end = filled + length; filled < end; filled++) output[filled] = output[filled - distance]!;
  }
  if (filled !== output.length) throw new RangeError("a compressed block has the wrong length");
  return output;
}
