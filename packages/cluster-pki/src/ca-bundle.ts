/** A CA's `.crt` file is a bundle: in a rotation it holds two CAs, and the `.key` file says which signs. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { CertificateFiles } from "./certificate-request.ts";

const END = "-----END CERTIFICATE-----";

/** The certificates of a PEM text, at least one. Throws if one can't be parsed. */
export function certificatesOf(bundle: string): readonly X509Certificate[] {
  const blocks = bundle.split(END).slice(0, -1);
  if (blocks.length < 2) return [new X509Certificate(bundle)];
  return blocks.map((block) => new X509Certificate(`${block}${END}\n`));
}

/** The certificate of the bundle that the key belongs to; the first one if there is none. */
export function signingCertificate({ certificate, key }: CertificateFiles): X509Certificate {
  const all = certificatesOf(certificate);
  if (all.length === 1 || key === "") return all[0]!;
  const privateKey = createPrivateKey(key);
  return all.find((one) => one.checkPrivateKey(privateKey)) ?? all[0]!;
}
