/** Warnings of Secrets. */

import { stringMapIn } from "@quorate/object";
import type { Warnings } from "../../generic/warnings.ts";
import { keyPairProblem } from "./tls-key-pair.ts";

/** Warns if the certificate and key of a TLS Secret are not a usable pair. */
export const secretWarnings: Warnings = (object) => {
  if (object.type !== "kubernetes.io/tls") return [];
  const data = stringMapIn(object, "data");
  const textOf = (key: string) => Buffer.from(data[key] ?? "", "base64").toString("latin1");
  const problem = keyPairProblem(textOf("tls.crt"), textOf("tls.key"));
  return problem === undefined ? [] : [problem];
};
