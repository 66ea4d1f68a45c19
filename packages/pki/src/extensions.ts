/** The extensions of a certificate or CSR (RFC 5280, section 4.2). */
import { isAscii } from "node:buffer";
import { DerValue, Tag } from "./der-value.ts";

/** One extension. */
export interface Extension {
  readonly isCritical: boolean;
  /** DER. */
  readonly value: Buffer;
}

/** The subject alternative names that validation looks at. */
export interface AlternativeNames {
  readonly dnsNames: readonly string[];
  readonly emailAddresses: readonly string[];
}

/** The tag numbers of GeneralName. */
export const NameType = { email: 1, dns: 2, uri: 6, ip: 7 } as const;

/** By OID. Throws an Error for a malformed or repeated one. */
export function readExtensions(list: readonly DerValue[]): ReadonlyMap<string, Extension> {
  const extensions = new Map<string, Extension>();
  for (const extension of list) {
    const fields = extension.fields(2, 3);
    const id = fields[0]!.oid();
    if (extensions.has(id)) throw new Error(`x509: duplicate extension with OID "${id}"`);
    const isCritical = fields.length === 3 && fields[1]!.boolean();
    extensions.set(id, { isCritical, value: fields.at(-1)!.octets() });
  }
  return extensions;
}

function asciiOf({ content }: DerValue, kind: string): string {
  if (!isAscii(content)) throw new Error(`x509: SAN ${kind} is malformed`);
  return content.toString("latin1");
}

/** Refuses control characters, broken escapes, and hosts with a blank or an empty label. */
function checkUri(uri: string): void {
  const host = /^[^/?#]*\/\/([^/?#]*)/.exec(uri)?.[1] ?? "";
  const isBroken = /\p{Cc}|^:/u.test(uri) || /%(?![0-9a-f]{2})/i.test(uri.split("?", 1)[0]!);
  if (isBroken || /^\.|\.\.|\.$| /.test(host))
    throw new Error(`x509: cannot parse URI ${JSON.stringify(uri)}`);
}

/** Throws an Error for a malformed name. */
export function readAlternativeNames(extension: Extension | undefined): AlternativeNames {
  const dnsNames: string[] = [];
  const emailAddresses: string[] = [];
  for (const name of extension ? DerValue.decode(extension.value).items() : []) {
    const type = name.tag - Tag.implicit;
    const { length } = name.content;
    if (type === NameType.dns) dnsNames.push(asciiOf(name, "dNSName"));
    else if (type === NameType.email) emailAddresses.push(asciiOf(name, "rfc822Name"));
    else if (type === NameType.uri) checkUri(asciiOf(name, "uniformResourceIdentifier"));
    else if (type === NameType.ip && length !== 4 && length !== 16) {
      throw new Error(`x509: cannot parse IP address of length ${length}`);
    }
  }
  return { dnsNames, emailAddresses };
}
