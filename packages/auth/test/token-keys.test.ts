import { generateKeyPairSync } from "node:crypto";
import test from "ava";
import { TokenKey } from "../src/tokens/token-keys.ts";

const [first, second] = [0, 1].map(() => {
  const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return publicKey.export({ type: "spki", format: "pem" }).toString();
}) as [string, string];
const idsOf = (pem: string) => TokenKey.all(pem).map(({ id }) => id);

test("every key of joined files counts, with BOM and CRLF too", (t) => {
  const joined = `\ufeff${first}\ufeff${second}`.replaceAll("\n", "\r\n");
  t.deepEqual(idsOf(joined), [...idsOf(first), ...idsOf(second)]);
});

test("a key whose BEGIN line is commented out verifies nothing", (t) => {
  t.deepEqual(idsOf(`# ${first}${second}`), idsOf(second));
});

test("a truncated key is rejected with its line", (t) => {
  t.throws(() => idsOf(first + second.slice(0, 60)), { code: "BadTokenKey", message: /line 5 is malformed/ });
});
