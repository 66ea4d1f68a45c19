export {
  type Application,
  type Applied,
  applyConfiguration,
  conflictError,
} from "./apply/apply-configuration.ts";
export { configurationError } from "./apply/check-configuration.ts";
export { containsField, type FieldSet, SELF } from "./apply/field-set.ts";
export { type MergeVersion, trackUpdate } from "./apply/field-tracker.ts";
export { appliedFields, type IgnoredFields } from "./apply/fields-of.ts";
export { KUBECTL, lastAppliedFields, withLastApplied } from "./apply/last-applied.ts";
export {
  differOnlyInTime,
  type FieldOwner,
  isReset,
  lastOfEachOwner,
  type OwnedFields,
  type Ownership,
  ownedBy,
  ownershipError,
  readOwnership,
  tidyOwnership,
  UNOWNED,
} from "./apply/managed-fields.ts";
export {
  ATOMIC_JSON,
  FREE_JSON,
  type MergeList,
  type MergeMap,
  type MergeScalar,
  type MergeType,
} from "./apply/merge-type.ts";
export { mergeValues } from "./apply/merge-values.ts";
export { ItemError } from "./apply/path-element.ts";
export { ownershipAfterScale, scaleOwnership } from "./apply/scale-ownership.ts";
export { parseFieldSet, sharedFieldSetText, shareFieldSet } from "./apply/shared-field-sets.ts";
export { bindNamespace } from "./bind-namespace.ts";
export { cloneObject } from "./clone-object.ts";
export { envReferences, volumeReferences } from "./config-references.ts";
export { type ContinueToken, decodeContinue, encodeContinue } from "./continue-token.ts";
export { parseCronSchedule } from "./cron-schedule.ts";
export { validateDomainPath } from "./domain-path.ts";
export { ERROR_CHARACTERS_MAX, ERRORS_MAX, errorTexts, MORE_ERRORS } from "./error-limit.ts";
export {
  duplicate,
  type FieldError,
  type FieldErrorType,
  fieldNotFound,
  forbidden,
  internalFieldError,
  invalid,
  notSupported,
  omitted,
  required,
  textOf,
  tooLong,
  tooMany,
  typeInvalid,
} from "./field-error.ts";
export { type FieldRequirement, FieldSelector, parseFieldSelector, requireFields } from "./field-selector.ts";
export { goJsonError } from "./go-json-error.ts";
export { goJson, goQuote, SHORT_ESCAPES } from "./go-quote.ts";
export { goFloatText, goValueText } from "./go-value-text.ts";
export { addToGroup, firstByName } from "./groups.ts";
export { isInt64, isJsonNumber, jsonDouble, jsonInteger } from "./int64.ts";
export {
  addressText,
  checkCanonicalCidr,
  checkCanonicalIp,
  checkCidr,
  checkEndpointIp,
  checkIp,
  cidrWarnings,
  ipWarnings,
  isIpv4,
  isIpv6,
  isStrictSubnet,
  maskedBytes,
  type Network,
  parseCidr,
  parseIp,
} from "./ip.ts";
export { JSON_DEPTH_MAX } from "./json-depth.ts";
export {
  fieldOf,
  hasField,
  isTrueIn,
  listIn,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringMapIn,
  stringsIn,
} from "./json-read.ts";
export { canonicalJson, JsonSet } from "./json-set.ts";
export { inKeyOrder } from "./key-order.ts";
export type {
  GroupVersionKind,
  Int64,
  JsonObject,
  JsonValue,
  KubernetesObject,
  ManagedFieldsEntry,
  ObjectMeta,
  OwnerReference,
} from "./kubernetes-object.ts";
export {
  formatLabelSelector,
  type LabelOperator,
  type LabelRequirement,
  LabelSelector,
  type LabelSelectorSpec,
  labelSelectorFrom,
  labelSelectorFromSet,
  parseLabelSelector,
} from "./label-selector.ts";
export { msUntilLeaseVacant } from "./lease-vacancy.ts";
export {
  checkCIdentifier,
  checkConfigKey,
  checkDns1035Label,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkEnvName,
  checkHttpHeaderName,
  checkLabelValue,
  checkPathSegment,
  checkPercent,
  checkPortName,
  checkPortNumber,
  checkQualifiedName,
  checkSubdomainWithUnderscore,
  checkWildcardSubdomain,
  maskTrailingDash,
  rangeText,
} from "./names.ts";
export { objectJson } from "./object-json.ts";
export { NumberRangeError, parseJson, parseSentJson, parseWholeFloats } from "./parse-json.ts";
export { cloneJson, isObject, jsonEqual } from "./patch/json-equal.ts";
export {
  applyJsonPatch,
  decodeJsonPatch,
  JSON_PATCH_COPY_BYTES_MAX,
  JSON_PATCH_OPERATIONS_MAX,
  type JsonPatchOperation,
  PatchFailure,
  runJsonPatch,
} from "./patch/json-patch.ts";
export { applyMergePatch } from "./patch/merge-patch.ts";
export {
  applyStrategicMergePatch,
  type PatchField,
  type PatchSchema,
  unknownPatchField,
} from "./patch/strategic-merge-patch.ts";
export { canonicalQuantity, Quantity, QuantityError } from "./quantity.ts";
export {
  inheritRawExtensions,
  RAW_EXTENSION_PATHS,
  rawExtensionText,
  rememberRawExtension,
  rememberSentRawExtensions,
  rememberStoredRawExtensions,
  withRawExtensions,
} from "./raw-extension.ts";
export { semanticEqual } from "./semantic-equal.ts";
export { setCondition } from "./set-condition.ts";
export { ownField, setOwn } from "./set-own.ts";
export {
  formatShardSelector,
  isHashLess,
  isInShard,
  SHARD_KEYS,
  type ShardRange,
  type ShardSelector,
  shardHash,
} from "./shard-selector.ts";
export { type Status, StatusError, type StatusReason } from "./status.ts";
export {
  alreadyExists,
  badRequest,
  conflict,
  entityTooLarge,
  expired,
  expiredContinue,
  forbiddenAccess,
  generateNameConflict,
  internalError,
  invalidObject,
  methodNotAllowed,
  noRepresentation,
  notAcceptable,
  notFound,
  type ResourceRef,
  resourceNotFound,
  serverTimeout,
  serviceUnavailable,
  success,
  timeout,
  tooLarge,
  tooLargeResourceVersion,
  tooManyObjects,
  tooManyRequests,
  unauthorized,
  unclassified,
  unsupportedMediaType,
  unsupportedPatchType,
  writeTimedOut,
} from "./statuses.ts";
export { runSteps, type Steps } from "./steps.ts";
export { stringEnd } from "./string-end.ts";
export type { ColumnDefinition, IncludeObject, TableRow } from "./table.ts";
export {
  ageOf,
  formatDuration,
  formatMicroTime,
  formatTime,
  humanDuration,
  parseDuration,
  parseTime,
  shortHumanDuration,
  ZERO_TIME,
} from "./times.ts";
