import test from "ava";
import { decodePem } from "../src/index.ts";
import { REQUEST_CASES, readRequest } from "./support/request-cases.ts";

for (const [title, pem, expected] of REQUEST_CASES) {
  test(`a CSR is read as Go reads it, or rejected: ${title}`, (t) => t.is(readRequest(pem), expected));
}

test("megabytes of markers without their partners hold no block", (t) => {
  for (const line of ["-----BEGIN A-----\n", "-----END A-----\n", "-----BEGIN A:-----\n-----END A:-----\n"]) {
    t.deepEqual([...decodePem(line.repeat(100_000))], []);
  }
});
