/** Reads the configuration files that flags name. */
import { CodedError, messageOf } from "@quorate/base";
import { readTextFile } from "./read-text-file.ts";

/** A configuration file, YAML or JSON, as people save them. Throws BAD_FLAGS that names flag and file. */
export async function readYamlFile(flag: string, file: string): Promise<unknown> {
  return parseYamlText(flag, file, await readTextFile(flag, file));
}

/** The content of such a file. */
export async function parseYamlText(flag: string, file: string, text: string): Promise<unknown> {
  const fail = (why: string): never => {
    throw new CodedError("BAD_FLAGS", `${flag} ${file} ${why}`);
  };
  const [content = null, ...more] = await yamlContents(text, (why) => fail(`is no YAML: ${why}`));
  return more.length === 0 ? content : fail("has several documents: leave one");
}

/** The documents of a string that are not empty, with kube-apiserver's merge keys and its `yes` and `no`. */
export async function yamlContents(text: string, fail: (why: string) => never): Promise<unknown[]> {
  const { yamlValues } = await import("@quorate/codec/yaml");
  try {
    return yamlValues(text);
  } catch (error) {
    return fail(messageOf(error));
  }
}
