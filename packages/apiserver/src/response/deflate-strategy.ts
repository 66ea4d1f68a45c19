/**
 * Chooses how zlib compresses some bytes. Its search for repeated strings is slowest where there are none, as
 * in Helm's releases, which are gzip in base64: Huffman coding alone makes those as small in a third of the
 * time.
 */
import { constants } from "node:zlib";

/** How far back deflate finds a string. */
const WINDOW_BYTES = 32 << 10;
const PROBES = 24;
/** Too long to recur in a window of base64 by chance. */
const PROBE_BYTES = 6;
/** Spreads the probes evenly, and in step with no size of a list's items. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/** Z_HUFFMAN_ONLY if at most one of a sample of strings repeats an earlier one, else Z_DEFAULT_STRATEGY. */
export function deflateStrategy(bytes: Buffer): number {
  if (bytes.length < WINDOW_BYTES) return constants.Z_DEFAULT_STRATEGY;
  let repeats = 0;
  for (let probe = 1; probe <= PROBES; probe++) {
    const at = Math.floor(((probe * GOLDEN_RATIO) % 1) * (bytes.length - PROBE_BYTES));
    const window = bytes.subarray(Math.max(0, at - WINDOW_BYTES), at);
    if (window.includes(bytes.subarray(at, at + PROBE_BYTES)) && ++repeats > 1)
      return constants.Z_DEFAULT_STRATEGY;
  }
  return constants.Z_HUFFMAN_ONLY;
}
