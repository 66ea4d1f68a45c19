import test from "ava";
import { FLAG, FRAME_HEAD_BYTES } from "../src/frame.ts";
import { FrameWriter } from "../src/frame-writer.ts";

/** As "stream:payload". */
function framesOf(writer: FrameWriter): string[] {
  const bytes = Buffer.concat(writer.take());
  const frames: string[] = [];
  for (let at = 0; at < bytes.length; ) {
    const end = at + FRAME_HEAD_BYTES + bytes.readUIntBE(at, 3);
    frames.push(`${bytes.readUInt32BE(at + 5)}:${bytes.subarray(at + FRAME_HEAD_BYTES, end)}`);
    at = end;
  }
  return frames;
}

test("pieces of a stream share a frame up to its size, and never across another frame or a turn", (t) => {
  const writer = new FrameWriter();
  const data = (stream: number, text: string, flags = 0) => writer.data(stream, Buffer.from(text), flags, 4);
  for (const text of ["ab", "cd", "e"]) data(1, text);
  data(3, "f");
  writer.ping(Buffer.from("12345678"), 0);
  data(3, "g");
  t.deepEqual(framesOf(writer), ["1:abcd", "1:e", "3:f", "0:12345678", "3:g"]);
  data(3, "h");
  data(3, "i", FLAG.END_STREAM);
  t.deepEqual(framesOf(writer), ["3:h", "3:i"]);
});

test("pieces come out whole wherever a block ends", (t) => {
  for (let size = 1; size < 40; size++) {
    const writer = new FrameWriter();
    const pieces = Array.from({ length: 5000 }, (_, at) => Buffer.alloc(size, String(at % 10)));
    for (const piece of pieces) writer.data(1, piece, 0, 100);
    t.true(framesOf(writer).join("").replaceAll("1:", "") === pieces.join(""));
  }
});

test("a turn that fits one block is in one, however small the last turn was", (t) => {
  const writer = new FrameWriter();
  for (let count = 0; count < 1000; count++) writer.data(1, Buffer.alloc(1000), 0, 16_384);
  t.is(writer.take().length, 1);
});
