/** Certificate revocation lists (RFC 5280, section 5). */
import { DerValue, Tag } from "./der-value.ts";
import { decodePem, PEM_BEGIN } from "./pem.ts";
import { readSigned } from "./signature.ts";

function serialsOf(der: Buffer): string[] {
  const fields = readSigned(DerValue.decode(der, Number.MAX_SAFE_INTEGER)).contents.items();
  // The entries follow thisUpdate and the optional nextUpdate, and are absent from an empty list.
  const lastTime = fields.findLastIndex(({ tag }) => tag === Tag.utcTime || tag === Tag.generalizedTime);
  if (lastTime < 0) throw new Error("it has no thisUpdate time");
  const entries = fields[lastTime + 1];
  if (entries?.tag !== Tag.sequence) return [];
  return entries.items().map((entry) => {
    const digits = entry.fields(2, 3)[0]!.integer().toString(16).toUpperCase();
    return digits.replace(/[0-9A-F]+/, (hex) => (hex.length % 2 === 0 ? hex : `0${hex}`));
  });
}

/**
 * The revoked serial numbers, in upper-case hex as Node prints them, of one list in DER or of all lists in a
 * PEM file. Throws an Error for anything else.
 */
export function revokedSerials(bytes: Buffer): string[] {
  if (!bytes.includes(PEM_BEGIN)) return serialsOf(bytes);
  const text = bytes.toString("utf8").replace(/^\ufeff/, "");
  const lists = [...decodePem(text)].filter(({ type }) => type === "X509 CRL");
  if (lists.length === 0) throw new Error("it has no X509 CRL block");
  // Safety: a list that is skipped would leave its certificates valid.
  if (lists.length < text.split(`${PEM_BEGIN}X509 CRL`).length - 1) {
    throw new Error("one of its X509 CRL blocks is malformed");
  }
  return lists.flatMap((list) => serialsOf(list.bytes));
}
