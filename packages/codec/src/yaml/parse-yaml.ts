/** Parses a YAML request body: one document, with kube-apiserver's error messages. */
import { messageOf } from "@quorate/base";
import { badRequest, goQuote } from "@quorate/object";
import { type YamlDocument, yamlDocuments } from "./yaml-documents.ts";

/** A document as plain JSON. */
export interface ParsedYaml {
  readonly value: unknown;
  /** A message that names duplicate keys; undefined if there are none. */
  readonly repeated: string | undefined;
}

/** Throws a 400 with the position of the error. */
export function parseYaml(text: string): ParsedYaml {
  const refusal = (why: string) => badRequest(`error converting YAML to JSON: yaml: ${why}`);
  let documents: YamlDocument[];
  try {
    documents = yamlDocuments(text);
  } catch (error) {
    throw refusal(messageOf(error));
  }
  if (documents.length > 1)
    throw refusal("the body has several documents: send each in a request of its own");
  const { value = null, repeated = [] } = documents[0] ?? {};
  const lines = repeated.map(({ key, line }) => `\n  line ${line}: key ${goQuote(key)} already set in map`);
  return { value, repeated: lines.length === 0 ? undefined : `yaml: unmarshal errors:${lines.join("")}` };
}
