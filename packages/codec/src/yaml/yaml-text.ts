/** Writes YAML as kube-apiserver does: with sorted keys, and quoted where Go would read another type. */
import {
  DEFAULT_SCALAR_STYLE_RULES,
  DUMP_SCHEMA,
  dump,
  intCoreTag,
  SCALAR_STYLE,
  type ScalarLayout,
  strTag,
} from "js-yaml";
import { isTooDeepToIndent, PLAIN_LEVELS } from "../indentation.ts";
import { yamlScalar } from "./yaml-scalar.ts";

const END_MARK = "...\n";
const INT = DUMP_SCHEMA.tags.find(({ tagName }) => tagName === intCoreTag.tagName) as typeof intCoreTag;
const SCHEMA = DUMP_SCHEMA.withTags({
  ...INT,
  identify: (value: unknown) => typeof value === "bigint" || INT.identify(value),
});
const YAML_STYLE = {
  schema: SCHEMA,
  sortKeys: true,
  lineWidth: -1,
  seqNoIndent: true,
  noRefs: true,
  quoteStyle: "double",
  scalarStyleRules: [quoteForGo, ...Object.values(DEFAULT_SCALAR_STYLE_RULES)],
} as const;

/** Go parses more strings as numbers than any version of YAML does: `0X1F`, `-_1`. */
function quoteForGo(layout: ScalarLayout): void {
  const { tag, value } = layout.node;
  if (tag === strTag.tagName && yamlScalar(value) !== value) layout.style = SCALAR_STYLE.DOUBLE_QUOTED;
}

/** With a newline at its end. */
export function yamlText(value: unknown): string {
  const text = dump(
    value,
    isTooDeepToIndent(value) ? { ...YAML_STYLE, flowLevel: PLAIN_LEVELS } : YAML_STYLE,
  );
  // A last string with trailing empty lines gets a document end marker, which would break up a list.
  return text.endsWith(`\n${END_MARK}`) ? text.slice(0, -END_MARK.length) : text;
}

/** For terminals: keys in their own order, and with `quoteAll` every string in double quotes. */
export function plainYamlText(value: unknown, quoteAll: boolean): string {
  return dump(value, { schema: SCHEMA, ...(quoteAll && { forceQuotes: true, quoteStyle: "double" }) });
}
