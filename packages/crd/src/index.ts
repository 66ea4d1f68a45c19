/** CustomResourceDefinitions (CRDs): their validation, and the custom resources that they define. */

export { setCelTimer } from "./cel-timer.ts";
export { CompiledCrd, hasCondition } from "./compiled-crd.ts";
export { hasUsableBundle } from "./conversion-ca-bundle.ts";
export { approvalCondition, type CrdCondition } from "./crd-approval.ts";
export { validateCrdStatus } from "./crd-names.ts";
export { structuralCondition } from "./crd-schema-validation.ts";
export { validateCrd } from "./crd-validation.ts";
export { crdWarnings } from "./crd-warnings.ts";
export { CustomKind } from "./custom-kind.ts";
export { customScale } from "./custom-scale.ts";
export { compileJsonPath } from "./json-path.ts";
export { additionalPropertiesOf, itemsOf, type SchemaProps } from "./schema-props.ts";
export { findFormat } from "./string-formats.ts";
