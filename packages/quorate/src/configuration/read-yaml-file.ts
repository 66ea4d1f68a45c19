/** Reads the configuration files that flags name. */
import { CodedError, messageOf } from "@quorate/base";
import { readTextFile } from "./read-text-file.ts";

/** A configuration file, YAML or JSON, as people save them. Throws BAD_FLAGS that names flag and file. */
export async function readYamlFile(flag: string, file: string): Promise<unknown> {
  return parseYamlText(flag, file, await readTextFile(flag, file));
}

/** The content of such a file. */
export async function parseYamlText(flag: string, file: string, text: string): Promise<unknown> {
  const { parse } = await import("yaml");
  try {
    return parse(text);
  } catch (error) {
    // The parser shows the place in the text, which may be a secret's.
    const why = messageOf(error).split("\n")[0]!.replace(/:$/, "");
    throw new CodedError("BAD_FLAGS", `${flag} ${file} is no YAML: ${why}`);
  }
}
