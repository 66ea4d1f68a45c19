/**
 * Escaping of field names: `a-b` is `a__dash__b`, `namespace` is `__namespace__`. Names that can't be
 * escaped, such as `$ref`, can't be reached.
 */
import { lookupTable } from "@quorate/base";

const KEYWORDS = new Set(
  (
    "true false null in as break const continue else for function if import let loop package namespace " +
    "return var void while"
  ).split(" "),
);

const WRITTEN: Readonly<Record<string, string>> = lookupTable({
  __: "__underscores__",
  ".": "__dot__",
  "-": "__dash__",
  "/": "__slash__",
});

/** The name in expressions, undefined where there is none. */
export function escapeName(name: string): string | undefined {
  if (KEYWORDS.has(name)) return `__${name}__`;
  if (!/^[A-Za-z_./-][A-Za-z0-9_./-]*$/.test(name)) return undefined;
  return name.replace(/__|[./-]/g, (part) => WRITTEN[part]!);
}
