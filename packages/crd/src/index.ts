/** CustomResourceDefinitions: their validation, and the kinds that they define. */
export { hasUsableBundle } from "./conversion-trust.ts";
export { CustomDefinition, hasCondition } from "./custom-definition.ts";
export { CustomKind } from "./custom-kind.ts";
export { customScale } from "./custom-scale.ts";
export { approvalCondition, type DefinitionCondition } from "./definition-approval.ts";
export { validateDefinitionStatus } from "./definition-names.ts";
export { validateDefinition } from "./definition-rules.ts";
export { structuralCondition } from "./definition-schema-rules.ts";
export { definitionWarnings } from "./definition-warnings.ts";
export { compileJsonPath } from "./json-path.ts";
export { furtherOf, itemsOf, type SchemaProps } from "./schema-props.ts";
export { findFormat } from "./text-formats.ts";
