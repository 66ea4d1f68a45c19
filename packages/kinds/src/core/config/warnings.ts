/** Warnings of Secrets. */
import type { Secret } from "@quorate/schema/api/core/v1";
import { keyPairProblem } from "./tls-key-pair.ts";

/** Warns if the certificate and key of a TLS Secret are not a usable pair. */
export function secretWarnings({ type, data }: Secret): string[] {
  if (type !== "kubernetes.io/tls") return [];
  const textOf = (key: string) => Buffer.from(data?.[key] ?? "", "base64").toString("latin1");
  const problem = keyPairProblem(textOf("tls.crt"), textOf("tls.key"));
  return problem === undefined ? [] : [problem];
}
