import { createHash } from "node:crypto";
import { constants, deflateRawSync, inflateRawSync } from "node:zlib";
import test from "ava";
import { deflatePiece } from "../src/response/deflate-piece.ts";
import { deflateStrategy } from "../src/response/deflate-strategy.ts";

const noise = (bytes: number, seed = "") =>
  createHash("shake128", { outputLength: bytes }).update(seed).digest();
const secret = (name: number, data: Buffer) =>
  JSON.stringify({ kind: "Secret", metadata: { name: `s${name}` }, data: { a: data.toString("base64") } });
const list = (count: number, dataOf: (index: number) => Buffer) =>
  Buffer.from(Array.from({ length: count }, (_, i) => secret(i, dataOf(i))).join());

const RELEASE = list(1, () => Buffer.from(noise(75_000).toString("base64")));
const SAME_BUNDLES = list(10, () => noise(8_000));

test("compressed data is not searched for repeated strings, and gets no larger for that", (t) => {
  for (const bytes of [RELEASE, noise(100_000), list(2, (i) => noise(40_000, `${i}`))]) {
    const strategy = deflateStrategy(bytes);
    t.is(strategy, constants.Z_HUFFMAN_ONLY);
    t.true(deflateRawSync(bytes, { strategy }).length < 1.02 * deflateRawSync(bytes, { level: 1 }).length);
  }
});

test("data that repeats is searched, also where only whole objects repeat", (t) => {
  for (const bytes of [SAME_BUNDLES, list(500, (i) => noise(100, `${i}`)), Buffer.alloc(100_000)])
    t.is(deflateStrategy(bytes), constants.Z_DEFAULT_STRATEGY);
});

test("pieces of both strategies join to one stream", async (t) => {
  const pieces = [RELEASE, SAME_BUNDLES, RELEASE, SAME_BUNDLES];
  const deflated = await Promise.all(pieces.map(deflatePiece));
  const finishFlush = constants.Z_FULL_FLUSH;
  t.true(inflateRawSync(Buffer.concat(deflated), { finishFlush }).equals(Buffer.concat(pieces)));
  t.true(deflated[0]!.equals(deflateRawSync(RELEASE, { strategy: constants.Z_HUFFMAN_ONLY, finishFlush })));
  t.true(deflated[3]!.length < SAME_BUNDLES.length / 5);
});
