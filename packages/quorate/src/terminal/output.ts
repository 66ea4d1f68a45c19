/** The output formats of commands: for people, or JSON or YAML with the same content. */

import { escapeControlCharacters } from "@quorate/base";
import { oneOf } from "@quorate/server/flag-values";
import { Option } from "commander";

/** An output format; `plain` is the form for people. */
export type OutputForm = "plain" | "json" | "yaml";

/** `-o, --output`; what the form for people is called. */
export function outputOption(plain: "table" | "text"): Option {
  const parse = oneOf(plain, "json", "yaml");
  return new Option("-o, --output <form>", `${plain}, json or yaml`)
    .argParser((text) => (parse(text) === plain ? "plain" : text))
    .default("plain", plain);
}

/**
 * Writes the value in the form that was asked for; `render` makes the one for people. Ids are hexadecimal.
 */
export async function printOutput(
  value: unknown,
  form: OutputForm,
  render: () => string,
  toJson = jsonWithIds,
): Promise<void> {
  process.stdout.write(
    form === "plain" ? escapeControlCharacters(render(), "lines") : await renderValue(value, form, toJson),
  );
}

/** With ids in hexadecimal, as etcdctl shows them. */
function jsonWithIds(value: unknown, indent: number): string {
  return JSON.stringify(value, (_key, part) => (typeof part === "bigint" ? part.toString(16) : part), indent);
}

/** As JSON or YAML. For API objects, whose bigints are numbers and not ids, pass `objectJson`. */
export async function renderValue(
  value: unknown,
  form: "json" | "yaml",
  toJson = jsonWithIds,
): Promise<string> {
  const json = toJson(value, 2);
  const escaped = escapeControlCharacters(json, "json");
  if (form === "json") return `${escaped}\n`;
  // JSON's escapes are YAML's too, but only between double quotes.
  const { plainYamlText } = await import("@quorate/codec/yaml");
  const { parseJson } = await import("@quorate/object");
  return escapeControlCharacters(plainYamlText(parseJson(json), escaped !== json), "json");
}
