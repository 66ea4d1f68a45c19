/** Validation of a CRD's conversion strategy and conversion webhook. */
import {
  type FieldError,
  forbidden,
  hasField,
  invalid,
  type JsonObject,
  notSupported,
  objectIn,
  required,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { validateReviewVersions, validateWebhookTarget } from "@quorate/schema";

const STRATEGIES = ["None", "Webhook"];
const FIELD = "spec.conversion";
const CONFIG = `${FIELD}.webhookClientConfig`;
const NOT_WEBHOOK = "should not be set when strategy is not set to Webhook";

/** Field errors of `spec.conversion`. */
export function validateConversion(spec: JsonObject): FieldError[] {
  if (!hasField(spec, "conversion")) return [];
  const conversion = objectIn(spec, "conversion");
  const strategy = stringIn(conversion, "strategy");
  const errors: FieldError[] = [];
  if (strategy !== "None" && spec.preserveUnknownFields === true) {
    errors.push(invalid(`${FIELD}.strategy`, strategy, "must be None if spec.preserveUnknownFields is true"));
  }
  if (strategy === "") errors.push(required(`${FIELD}.strategy`));
  else if (!STRATEGIES.includes(strategy)) {
    errors.push(notSupported(`${FIELD}.strategy`, strategy, STRATEGIES));
  }
  const webhook = objectIn(conversion, "webhook");
  const versions = stringsIn(webhook, "conversionReviewVersions");
  if (strategy !== "Webhook") {
    if (hasField(webhook, "clientConfig")) errors.push(forbidden(CONFIG, NOT_WEBHOOK));
    if (versions.length > 0) errors.push(forbidden(`${FIELD}.conversionReviewVersions`, NOT_WEBHOOK));
    return errors;
  }
  if (!hasField(webhook, "clientConfig")) {
    errors.push(required(CONFIG, "required when strategy is set to Webhook"));
  } else errors.push(...validateWebhookTarget(objectIn(webhook, "clientConfig"), CONFIG));
  return errors.concat(validateReviewVersions(versions, `${FIELD}.conversionReviewVersions`));
}
