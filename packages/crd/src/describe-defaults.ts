/** The defaults of a CRD's schema as text, to tell whether a change of the CRD changes what is served. */
import { objectJson } from "@quorate/object";
import { additionalPropertiesOf, itemsOf, type SchemaProps } from "./schema-props.ts";

/** A line for each default, with its path; empty if there are none. */
export function describeDefaults(schema: SchemaProps | undefined, path = ""): string {
  if (schema === undefined) return "";
  let text = schema.default === undefined ? "" : `${path}=${objectJson(schema.default)}\n`;
  for (const name of Object.keys(schema.properties ?? {}).sort())
    text += describeDefaults(schema.properties![name], `${path}.${name}`);
  return (
    text +
    describeDefaults(additionalPropertiesOf(schema), `${path}.*`) +
    describeDefaults(itemsOf(schema), `${path}[]`)
  );
}
