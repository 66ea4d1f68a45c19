import { once } from "node:events";
import { PassThrough } from "node:stream";
import test from "ava";
import { guardStream } from "../src/index.ts";

test("an exception in a listener destroys its stream and is reported, not thrown", async (t) => {
  const stream = guardStream(new PassThrough());
  const warned = once(process, "warning");
  const closed = new Promise((resolve) => stream.on("close", resolve));
  stream.on("data", (chunk) => {
    throw new TypeError(`can't read ${chunk}`);
  });
  stream.write("a\x1b[2J");
  await closed;
  t.true(stream.errored instanceof TypeError);
  t.regex((await warned)[0].message, /its data listener failed: TypeError: can't read a\\x1b\[2J/);
});
