/** The one YAML reader and writer. Loading it loads js-yaml: import it lazily on paths that start often. */
export { type ParsedYaml, parseYaml } from "./parse-yaml.ts";
export { yamlDocuments, yamlValues } from "./yaml-documents.ts";
export { yaml12Scalar, yamlScalar } from "./yaml-scalar.ts";
export { plainYamlText, yamlText } from "./yaml-text.ts";
export { type ConvertedYaml, jsonToYaml, LARGE_YAML_BYTES, yamlToJson } from "./yaml-thread.ts";
