/** The subject of a certificate or CSR, with the string types and the rules of Go's `pkix.Name`. */
import { isUtf8 } from "node:buffer";
import { type DerValue, Tag } from "./der-value.ts";
import { Oid } from "./oid.ts";

/** What Kubernetes reads from a subject: the user and the groups. */
export interface Subject {
  /** The last one if there are several; "" if there is none. */
  readonly commonName: string;
  readonly organizations: readonly string[];
}

const SINGLE_BYTE_STRINGS: ReadonlyMap<number, RegExp> = new Map([
  [Tag.printableString, /^[A-Za-z0-9 '()+,\-./:=?*&]*$/],
  [Tag.numericString, /^[0-9 ]*$/],
  [Tag.ia5String, /^\p{ASCII}*$/u],
  [Tag.teletexString, /^/],
]);
const OUTSIDE_UCS2 = /[\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]/;

/**
 * Safety: Go skips a value of another string type in a CSR, but a signer may copy it into a certificate where
 * OpenSSL reads it. So it is refused.
 */
function textOf({ tag, content }: DerValue): string {
  if (tag === Tag.utf8String && isUtf8(content)) return content.toString("utf8");
  if (tag === Tag.bmpString && content.length % 2 === 0) {
    const text = Buffer.from(content).swap16().toString("utf16le");
    // Go drops one terminating NUL.
    if (!OUTSIDE_UCS2.test(text)) return text.endsWith("\0") ? text.slice(0, -1) : text;
  }
  const text = content.toString("latin1");
  if (SINGLE_BYTE_STRINGS.get(tag)?.test(text)) return text;
  throw new Error(`x509: invalid or unsupported string (tag ${tag}) in a name: use UTF8String`);
}

/** Throws an Error for a malformed name. */
export function parseName(name: DerValue): Subject {
  let commonName = "";
  const organizations: string[] = [];
  for (const attribute of name.items().flatMap((rdn) => rdn.items(Tag.set))) {
    const [type, value] = attribute.fields(2);
    const [id, text] = [type!.oid(), textOf(value!)];
    if (id === Oid.commonName) commonName = text;
    else if (id === Oid.organization) organizations.push(text);
  }
  return { commonName, organizations };
}
