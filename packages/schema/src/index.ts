/** The kind tables, and what works on any kind: decoding, protobuf, merge types, field tracking. */
export { ConvertingTracking } from "./apply/converting-tracking.ts";
export { FieldTracking, type FieldWriter, fieldTracking, scaleTracking } from "./apply/field-tracking.ts";
export { checkObject } from "./decode/check-object.ts";
export { DecodeError } from "./decode/decode-error.ts";
export { wasSentEmpty } from "./decode/empty-lists.ts";
export {
  type Defaulter,
  type Defaulters,
  type DefaultsContext,
  fillNil,
  fillZero,
  isEmptyAt,
  listAt,
  objectAt,
  objectOrNew,
} from "./defaulter.ts";
export type { FieldMask, Masked } from "./field-mask.ts";
export type {
  FieldTable,
  GroupTable,
  ResourceTable,
  SubresourceTable,
  TypeName,
  TypeTable,
  ValueTable,
  ValueType,
  Verb,
  VersionTable,
} from "./kind.ts";
export { mergeTypeOf } from "./merge-types.ts";
export { patchSchemaOf } from "./patch-schema.ts";
export { BackwardWriter } from "./protobuf/backward-writer.ts";
export { decodeMessage } from "./protobuf/decode-message.ts";
export { encodeMessage } from "./protobuf/encode-message.ts";
export {
  decodeProtobuf,
  ENVELOPE_TAIL,
  encodeProtobuf,
  encodeWatchFrame,
  endOfMetadata,
  hasProtobuf,
  ITEM_HEAD_BYTES_MAX,
  isProtobuf,
  type ProtobufListFrame,
  protobufListFrame,
  unwrapProtobuf,
  watchFrameHead,
  wrapProtobuf,
  writeItemHead,
} from "./protobuf/envelope.ts";
export { shallowCopy } from "./protobuf/lazy-fields.ts";
export { fieldRenumbering } from "./protobuf/renumber-fields.ts";
export { StoredMessages } from "./protobuf/stored-messages.ts";
export { loadReleaseDifferences, type ReleaseDifferences } from "./release-differences.ts";
export { apiVersionOf, parseApiVersion, SchemaRegistry, type SchemaTables } from "./schema-registry.ts";
export type { CheckedObject, Kind, KindVersions, PrintedList, Printer, ScaleAccess } from "./served-kind.ts";
export type { KindRules } from "./strategy/kind-rules.ts";
export type { KindStrategy, StrategyContext, SubresourceName } from "./strategy/kind-strategy.ts";
export { customRules, RuleStrategy, type StrategyResource } from "./strategy/rule-strategy.ts";
export { withoutStoredErrors } from "./strategy/stored-errors.ts";
export { parseType } from "./type-notation.ts";
export { DeclarativeStrategy, type VersionedType } from "./validation/declarative/declarative-strategy.ts";
export { exceedsBytes } from "./validation/exceeds-bytes.ts";
export { collectErrors, FieldErrors, type FieldName, POINTER } from "./validation/field-errors.ts";
export {
  ANNOTATIONS_BYTES_MAX,
  anyName,
  checkFinalizerName,
  IMMUTABLE,
  labelName,
  type NameCheck,
  pathSegmentName,
  rfc1035LabelName,
  subdomainName,
  validateAnnotations,
  validateLabels,
  validateManager,
  validateMetadata,
} from "./validation/metadata.ts";
export { validateReviewVersions, validateWebhookTarget } from "./validation/webhook-client-rules.ts";
export { compareVersions } from "./version-order.ts";
