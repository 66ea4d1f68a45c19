/**
 * `npm run compare -- [rounds] [seed]`: gives the test cases, and mutations of PEM, CSRs and certificates, to
 * this package and to Go. Fails if this package reads anything that Go does not read the same way.
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { decodePem, maybeParseCertificate } from "../../src/index.ts";
import { REQUEST_CASES, readRequest } from "../support/request-cases.ts";
import {
  certificate,
  cn,
  extension,
  IS_CA,
  KEYS,
  name,
  o,
  requestInfo,
  requesting,
  requestPem,
  sequence,
  signed,
  tlv,
} from "../support/requests.ts";

const [numRuns = 5_000, seed = 1] = process.argv.slice(2).map(Number);
const sample = <T>(arbitrary: fc.Arbitrary<T>) => fc.sample(arbitrary, { numRuns, seed, unbiased: true });

const READERS = {
  request: (data: Buffer) => readRequest(data.toString("latin1")),
  pem: (data: Buffer) =>
    [...decodePem(data.toString("latin1"))]
      .map((one) => `${one.type}|${one.hasHeaders}|${one.bytes.toString("hex")};`)
      .join(""),
  certificate: (data: Buffer) => {
    const parsed = maybeParseCertificate(data);
    return parsed ? `${parsed.isCa}|${parsed.notAfterMs / 1000}|${parsed.dnsNames.join(",")}` : "refused";
  },
};

function mutations(der: Buffer): Buffer[] {
  const byte = fc.oneof(fc.nat(255), fc.nat(0x31), fc.constantFrom(0, 0x80, 0x81, 0xa0));
  return sample(fc.array(fc.tuple(fc.nat(der.length - 1), byte), { minLength: 1, maxLength: 2 })).map(
    (edits) => {
      const copy = Buffer.from(der);
      for (const [at, value] of edits) copy[at] = value;
      return copy;
    },
  );
}

const subject = name([o("dev"), o(tlv(0x13, "ab"))], cn(tlv(0x1e, [0, 0x61, 0, 0])), cn("jane"));
const san = extension("551d11", sequence(tlv(0x82, "a.b"), tlv(0x87, [10, 0, 0, 1])));
const [begin, end] = ["-----BEGIN A-----\n", "-----END A-----\n"];
const piece = fc.constantFrom(
  begin,
  begin,
  end,
  end,
  "QUJD\n",
  "QQ==\n",
  "QQ",
  "a: b\n",
  "\n",
  "\r",
  " ",
  ":",
  "=",
  "-----END ",
  "-----BEGIN ",
  "A-----",
  "A-----\r\n",
);
const inputs = [
  ...REQUEST_CASES.map(([title, pem]) => ["request", Buffer.from(pem, "latin1"), title] as const),
  ...mutations(requestInfo(subject, KEYS, [requesting(san)])).map(
    (info) => ["request", Buffer.from(requestPem(signed(info, KEYS.privateKey)))] as const,
  ),
  ...mutations(certificate(subject, { extensions: [IS_CA, san] }).der).map(
    (der) => ["certificate", der] as const,
  ),
  ...sample(fc.array(piece, { maxLength: 14, size: "max" })).map(
    (pieces) => ["pem", Buffer.from(pieces.join(""))] as const,
  ),
];

const output = execFileSync("go", ["run", fileURLToPath(new URL("./main.go", import.meta.url))], {
  input: inputs.map(([kind, data]) => `${kind} ${data.toString("base64")}\n`).join(""),
  maxBuffer: Number.POSITIVE_INFINITY,
});
const lines = output.toString().split("\n");
const counts: Record<string, number> = {};
inputs.forEach(([kind, data, title], index) => {
  const [ours, go] = [READERS[kind](data), JSON.parse(lines[index]!)];
  const same = ours === "refused" ? "both refuse" : "same";
  const outcome = ours === go ? same : ours === "refused" ? "only Go accepts" : "DIFFERENT";
  counts[`${kind}: ${outcome}`] = (counts[`${kind}: ${outcome}`] ?? 0) + 1;
  if (ours !== go && title) console.log(`${outcome}: ${title}`);
  if (outcome !== "DIFFERENT") return;
  console.log(JSON.stringify({ kind, input: data.toString("base64"), ours, go }));
  process.exitCode = 1;
});
console.table(counts);
