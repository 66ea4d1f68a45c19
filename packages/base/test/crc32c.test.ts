import test from "ava";
import { CRC32C_START, crc32c, crc32cOf } from "../src/crc32c.ts";

test("the check value of CRC-32C comes out", (t) => {
  t.is(crc32cOf(crc32c(CRC32C_START, Buffer.from("123456789"))), 0xe3069283);
});

test("bytes taken at once give what they give one by one", (t) => {
  const bytes = Uint8Array.from({ length: 300 }, (_, at) => at * 167 + 13);
  let register = CRC32C_START;
  for (let length = 0; length < bytes.length; length++) {
    t.is(crc32c(CRC32C_START, bytes.subarray(0, length)), register);
    register = crc32c(register, bytes.subarray(length, length + 1));
  }
});
