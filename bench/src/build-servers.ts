/** Builds etcd and kube-apiserver for `npm run test:reference`, and prints their folder. */
import { dirname } from "node:path";
import { messageOf } from "@quorate/base";
import { buildReferences } from "./targets/reference-binaries.ts";

const note = (line: string) => process.stderr.write(`${line}\n`);
try {
  const { etcd } = await buildReferences(note, ["etcd", "apiserver"]);
  process.stdout.write(`${dirname(etcd)}\n`);
} catch (error) {
  note(messageOf(error));
  process.exitCode = 1;
}
