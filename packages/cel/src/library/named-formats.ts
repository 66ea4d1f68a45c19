/** `format.dns1123Label().validate(name)`: the grammars of Kubernetes' names, and some common formats. */

import { lookupTable } from "@quorate/base";
import {
  checkDns1035Label,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkLabelValue,
  checkQualifiedName,
  maskTrailingDash,
} from "@quorate/object";
import { Boxed, struct, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { Optional } from "../value/optional.ts";
import { Timestamp } from "../value/time.ts";
import { declare } from "./declaration.ts";
import { parseUrl } from "./urls.ts";

const FORMAT_TYPE = struct("kubernetes.NamedFormat");

type Check = (text: string) => readonly string[];

class NamedFormat extends Boxed {
  readonly name: string;
  readonly check: Check;
  /** The length of kube-apiserver's pattern, which determines the cost of a check. */
  readonly patternSize: number;

  constructor(name: string, check: Check, patternSize: number) {
    super();
    this.name = name;
    this.check = check;
    this.patternSize = patternSize;
  }

  get type(): Type {
    return FORMAT_TYPE;
  }

  equals(other: unknown): boolean {
    return other instanceof NamedFormat && other.name === this.name;
  }
}

const asPrefix =
  (check: Check): Check =>
  (text) =>
    check(maskTrailingDash(text));

const by =
  (isFine: (text: string) => boolean, problem: string): Check =>
  (text) =>
    isFine(text) ? [] : [problem];

function checkUri(text: string): string[] {
  const url = parseUrl(text);
  return url instanceof CelError ? [url.message] : [];
}

const UUID = /^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$/i;
const isBase64 = (text: string) => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
const isDate = (text: string) => Timestamp.parse(`${text}T00:00:00Z`) !== undefined;
const isTime = (text: string) => Timestamp.parse(text.toUpperCase()) !== undefined;

const FORMATS: Readonly<Record<string, readonly [check: Check, patternSize: number]>> = lookupTable({
  dns1123Label: [checkDns1123Label, 30],
  dns1123Subdomain: [checkDns1123Subdomain, 60],
  dns1035Label: [checkDns1035Label, 30],
  qualifiedName: [checkQualifiedName, 60],
  dns1123LabelPrefix: [asPrefix(checkDns1123Label), 30],
  dns1123SubdomainPrefix: [asPrefix(checkDns1123Subdomain), 60],
  dns1035LabelPrefix: [asPrefix(checkDns1035Label), 30],
  labelValue: [checkLabelValue, 40],
  uri: [checkUri, 1103],
  uuid: [by((text) => UUID.test(text), "does not match the UUID format"), 71],
  byte: [by(isBase64, "invalid base64"), 84],
  date: [by(isDate, "invalid date"), 71],
  datetime: [by(isTime, "invalid datetime"), 71],
});

const formats = new Map(
  Object.entries(FORMATS).map(([name, [check, size]]) => [name, new NamedFormat(name, check, size)]),
);

function validate(format: NamedFormat, text: string): Optional {
  const findings = format.check(text);
  return findings.length === 0 ? Optional.none : new Optional(findings);
}

function findFormat(name: string): Optional {
  return formats.has(name) ? new Optional(formats.get(name)) : Optional.none;
}

/** Formats and their functions. */
export const NAMED_FORMATS = declare(
  {
    "format-validate: (Format).validate(string) -> optional<list<string>>": validate,
    "format-named: format.named(string) -> optional<Format>": findFormat,
    ...Object.fromEntries(
      Array.from(formats, ([name, format]) => [`format.${name}: format.${name}() -> Format`, () => format]),
    ),
  },
  { Format: FORMAT_TYPE },
);
