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
export async function printOutput(value: unknown, form: OutputForm, render: () => string): Promise<void> {
  process.stdout.write(
    form === "plain" ? escapeControlCharacters(render(), "lines") : await renderValue(value, form),
  );
}

/** As JSON or YAML with ids in hexadecimal, as etcdctl shows them. */
export async function renderValue(value: unknown, form: "json" | "yaml"): Promise<string> {
  const shown = (_key: string, part: unknown) => (typeof part === "bigint" ? part.toString(16) : part);
  const json = JSON.stringify(value, shown, 2);
  const escaped = escapeControlCharacters(json, "json");
  if (form === "json") return `${escaped}\n`;
  // JSON's escapes are YAML's too, but only between double quotes.
  const { plainYamlText } = await import("@quorate/codec/yaml");
  return escapeControlCharacters(plainYamlText(JSON.parse(json), escaped !== json), "json");
}
