/**
 * Validation of a webhook's clientConfig and review versions, for admission and conversion webhooks alike.
 */
import {
  checkDns1035Label,
  checkDns1123Subdomain,
  checkPortNumber,
  ERRORS_MAX,
  type FieldError,
  fieldOf,
  goQuote,
  hasField,
  invalid,
  type JsonObject,
  JsonSet,
  numberIn,
  objectIn,
  required,
  stringIn,
} from "@quorate/object";

const REVIEW_VERSIONS = ["v1", "v1beta1"];
const FORM = "; desired format: https://host[/path]";
/** Scheme, authority, query and fragment (RFC 3986). A URL of the platform would repair what is wrong. */
const URL_PARTS = /^(?:([a-z][a-z0-9+.-]*):)?(?:\/\/([^/?#]*))?[^?#]*(?:\?([^#]*))?(?:#(.*))?$/is;
const HTTPS_PORT = 443;

/** A `clientConfig`: a URL or a service. */
export function validateWebhookTarget(config: JsonObject, field: string): FieldError[] {
  if (hasField(config, "url") === hasField(config, "service")) {
    return [required(field, "exactly one of url or service is required")];
  }
  if (hasField(config, "url")) return validateUrl(stringIn(config, "url"), `${field}.url`);
  return validateService(objectIn(config, "service"), `${field}.service`);
}

function validateUrl(text: string, field: string): FieldError[] {
  const [, scheme = "", authority = "", query = "", fragment = ""] = URL_PARTS.exec(text) ?? [];
  const at = authority.lastIndexOf("@");
  const host = authority.slice(at + 1);
  const problem = urlProblem(text, host);
  if (problem !== undefined) {
    return [required(field, `url must be a valid URL: parse ${goQuote(text)}: ${problem}${FORM}`)];
  }
  const errors: FieldError[] = [];
  const add = (value: string, why: string) => errors.push(invalid(field, value, why));
  if (scheme.toLowerCase() !== "https") add(scheme, `'https' is the only allowed URL scheme${FORM}`);
  if (host === "") add(host, `host must be specified${FORM}`);
  if (at >= 0) add(authority.slice(0, at), "user information is not permitted in the URL");
  if (fragment !== "") add(fragment, "fragments are not permitted in the URL");
  if (query !== "") add(query, "query parameters are not permitted in the URL");
  return errors;
}

/** What Go finds wrong with a URL before it looks at its parts. */
function urlProblem(text: string, host: string): string | undefined {
  if (/\p{Cc}/u.test(text)) return "net/url: invalid control character in URL";
  if (text.startsWith(":")) return "missing protocol scheme";
  const [broken] = /%(?![0-9a-f]{2}).{0,2}/i.exec(text.split(/[?#]/)[0]!) ?? [];
  if (broken !== undefined) return `invalid URL escape ${goQuote(broken)}`;
  const [, port = ""] = /^(?:\[[^\]]*\]|[^:]*)(:.*)?$/s.exec(host) ?? [];
  if (!/^(?::\d*)?$/.test(port)) return `invalid port ${goQuote(port)} after host`;
  const [odd] = /[^\w.~!$&'()*+,;=:[\]<>"%\u0080-\uffff-]/.exec(host) ?? [];
  return odd === undefined ? undefined : `invalid character ${goQuote(odd)} in host name`;
}

function validateService(service: JsonObject, field: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const key of ["name", "namespace"]) {
    if (stringIn(service, key) === "") errors.push(required(`${field}.${key}`));
  }
  const port = hasField(service, "port") ? numberIn(service, "port") : HTTPS_PORT;
  const bad = checkPortNumber(port);
  if (bad.length > 0) errors.push(invalid(`${field}.port`, port, `port is not valid: ${bad.join(", ")}`));
  const path = String(fieldOf(service, "path") ?? "");
  const add = (why: string) => errors.push(invalid(`${field}.path`, path, why));
  if (path === "" || path === "/") return errors;
  if (path === "//") {
    add("segment[0] may not be empty");
    return errors;
  }
  if (!path.startsWith("/")) add("must start with a '/'");
  // Compat: the first character is taken for the slash, whatever it is.
  const segments = path.slice(1).replace(/\/$/, "").split("/");
  segments.forEach((segment, index) => {
    if (errors.length > ERRORS_MAX) return;
    if (segment === "") add(`segment[${index}] may not be empty`);
    else for (const why of checkDns1123Subdomain(segment)) add(`segment[${index}]: ${why}`);
  });
  return errors;
}

/** `isLenient`: versions that this server does not know are enough. */
export function validateReviewVersions(
  versions: readonly string[],
  field: string,
  { isLenient = false, isNamed = false }: { readonly isLenient?: boolean; readonly isNamed?: boolean } = {},
): FieldError[] {
  const known = REVIEW_VERSIONS.join(", ");
  if (versions.length === 0) return [required(field, isNamed ? `must specify one of ${known}` : "")];
  const errors: FieldError[] = [];
  const seen = new JsonSet();
  versions.forEach((version, i) => {
    if (errors.length > ERRORS_MAX) return;
    const at = `${field}[${i}]`;
    if (!seen.add(version)) errors.push(invalid(at, version, "duplicate version"));
    else for (const why of checkDns1035Label(version)) errors.push(invalid(at, version, why));
  });
  if (!isLenient && !versions.some((version) => REVIEW_VERSIONS.includes(version))) {
    errors.push(invalid(field, versions, `must include at least one of ${known}`));
  }
  return errors;
}
