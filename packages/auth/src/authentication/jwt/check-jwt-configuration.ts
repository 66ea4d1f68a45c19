/** Validates an AuthenticationConfiguration as kube-apiserver does, field by field. */
import { X509Certificate } from "node:crypto";
import type { Program } from "@quorate/cel";
import {
  checkDns1123Subdomain,
  duplicate,
  type FieldError,
  hasField,
  invalid,
  isTrueIn,
  type JsonObject,
  objectIn,
  objectsIn,
  omitted,
  required,
  stringIn,
  stringsIn,
  tooMany,
} from "@quorate/object";
import { compileExpression } from "./claim-expressions.ts";

const ISSUERS_MAX = 64;
const BOTH = "claim and expression can't both be set";
const NEITHER = "claim or expression is required";
const NOT_WITH_EXPRESSION = "may not be specified when expression is set";
const EMAIL_IS_VERIFIED =
  "claims.email_verified must be used in claimMappings.username.expression or " +
  "claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when " +
  "claims.email is used in claimMappings.username.expression";

/** All field errors, in the order of the file. `ownIssuers` are those of service accounts. */
export function checkJwtConfiguration(given: JsonObject, ownIssuers: readonly string[]): FieldError[] {
  const issuers = objectsIn(given, "jwt");
  if (issuers.length > ISSUERS_MAX) return [tooMany("jwt", issuers.length, ISSUERS_MAX)];
  const [urls, discoveryUrls] = [new Set<string>(), new Set<string>()];
  const errors = issuers.flatMap((one, index) => {
    const at = `jwt[${index}]`;
    const issuer = objectIn(one, "issuer");
    return [
      ...new IssuerCheck(one, at).run(ownIssuers),
      ...repeated(urls, stringIn(issuer, "url"), `${at}.issuer.url`),
      ...(stringIn(issuer, "discoveryURL") === ""
        ? []
        : repeated(discoveryUrls, stringIn(issuer, "discoveryURL"), `${at}.issuer.discoveryURL`)),
    ];
  });
  const anonymous = objectIn(given, "anonymous");
  const conditions = objectsIn(anonymous, "conditions");
  if (!isTrueIn(anonymous, "enabled") && conditions.length > 0) {
    const why = "enabled should be set to true when conditions are defined";
    // Compat: kube-apiserver shows them by their names in Go.
    const shown = conditions.map((condition) => ({ Path: stringIn(condition, "path") }));
    errors.push(invalid("anonymous.conditions", shown, why));
  }
  return errors;
}

/** Reports a duplicate value. */
function repeated(known: Set<string>, value: string, field: string): FieldError[] {
  if (known.has(value)) return [duplicate(field, value)];
  known.add(value);
  return [];
}

/** The field errors about one issuer. */
class IssuerCheck {
  readonly #given: JsonObject;
  readonly #at: string;
  readonly #errors: FieldError[] = [];
  /** Of all expressions that may read `email_verified`. */
  readonly #programs: Program[] = [];

  constructor(given: JsonObject, at: string) {
    this.#given = given;
    this.#at = at;
  }

  run(ownIssuers: readonly string[]): readonly FieldError[] {
    this.#checkIssuer(objectIn(this.#given, "issuer"), `${this.#at}.issuer`, ownIssuers);
    this.#checkClaimRules(`${this.#at}.claimValidationRules`);
    this.#checkMappings(objectIn(this.#given, "claimMappings"), `${this.#at}.claimMappings`);
    this.#checkUserRules(`${this.#at}.userValidationRules`);
    return this.#errors;
  }

  #checkIssuer(issuer: JsonObject, at: string, ownIssuers: readonly string[]): void {
    const url = stringIn(issuer, "url");
    if (url === "") this.#errors.push(required(`${at}.url`));
    else this.#checkUrl(url, `${at}.url`, ownIssuers);
    const discoveryUrl = stringIn(issuer, "discoveryURL");
    if (discoveryUrl !== "") {
      const withoutSlashes = (text: string): string => text.replace(/\/+$/, "");
      if (url !== "" && withoutSlashes(url) === withoutSlashes(discoveryUrl)) {
        this.#invalid(`${at}.discoveryURL`, discoveryUrl, "discoveryURL must be different from URL");
      }
      this.#checkUrl(discoveryUrl, `${at}.discoveryURL`, []);
    }
    this.#checkAudiences(issuer, at);
    const authority = stringIn(issuer, "certificateAuthority");
    if (authority !== "" && !isCertificate(authority)) {
      const why = "data does not contain any valid RSA or ECDSA certificates";
      this.#invalid(`${at}.certificateAuthority`, "<omitted>", why);
    }
    const egress = stringIn(issuer, "egressSelectorType");
    if (!["", "controlplane", "cluster"].includes(egress)) {
      const why = "egress selector must be either controlplane or cluster";
      this.#invalid(`${at}.egressSelectorType`, egress, why);
    }
  }

  #checkUrl(text: string, field: string, disallowed: readonly string[]): void {
    if (disallowed.includes(text)) {
      const all = `[${[...disallowed].sort().join(" ")}]`;
      this.#invalid(field, text, `URL must not overlap with disallowed issuers: ${all}`);
    }
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (url?.protocol !== "https:") this.#invalid(field, text, "URL scheme must be https");
    if (url?.username || url?.password) {
      this.#invalid(field, text, "URL must not contain a username or password");
    }
    if (url?.search) this.#invalid(field, text, "URL must not contain a query");
    if (url?.hash) this.#invalid(field, text, "URL must not contain a fragment");
  }

  #checkAudiences(issuer: JsonObject, at: string): void {
    const audiences = stringsIn(issuer, "audiences");
    const field = `${at}.audiences`;
    if (audiences.length === 0) {
      this.#errors.push(required(field, `at least one ${field} is required`));
      return;
    }
    const known = new Set<string>();
    for (const [index, audience] of audiences.entries()) {
      if (audience === "") this.#errors.push(required(`${field}[${index}]`));
      this.#errors.push(...repeated(known, audience, `${field}[${index}]`));
    }
    const policy = stringIn(issuer, "audienceMatchPolicy");
    if (policy === "MatchAny" || (policy === "" && audiences.length === 1)) return;
    const how =
      audiences.length > 1 ? "MatchAny for multiple audiences" : "empty or MatchAny for single audience";
    this.#invalid(`${at}.audienceMatchPolicy`, policy, `audienceMatchPolicy must be ${how}`);
  }

  #checkClaimRules(at: string): void {
    const [claims, expressions] = [new Set<string>(), new Set<string>()];
    for (const [index, rule] of objectsIn(this.#given, "claimValidationRules").entries()) {
      const field = `${at}[${index}]`;
      const [claim, expression] = [stringIn(rule, "claim"), stringIn(rule, "expression")];
      if (claim !== "" && expression !== "") this.#invalid(field, claim, BOTH);
      else if (claim === "" && expression === "") this.#errors.push(required(field, NEITHER));
      else if (claim !== "") {
        this.#unset(rule, "message", field, "may not be specified when claim is set");
        this.#errors.push(...repeated(claims, claim, `${field}.claim`));
      } else {
        this.#unset(rule, "requiredValue", field, NOT_WITH_EXPRESSION);
        const again = repeated(expressions, expression, `${field}.expression`);
        this.#errors.push(...again);
        if (again.length === 0) this.#compile(expression, `${field}.expression`, "claims", true);
      }
    }
  }

  #checkMappings(mappings: JsonObject, at: string): void {
    const name = this.#checkMapping(objectIn(mappings, "username"), `${at}.username`, true);
    this.#checkMapping(objectIn(mappings, "groups"), `${at}.groups`, false);
    const uid = objectIn(mappings, "uid");
    const uidExpression = stringIn(uid, "expression");
    if (uidExpression !== "" && stringIn(uid, "claim") !== "") this.#invalid(`${at}.uid`, "", BOTH);
    else if (uidExpression !== "") this.#compile(uidExpression, `${at}.uid.expression`, "claims", false);
    this.#checkExtra(mappings, `${at}.extra`);
    if (!name?.selects("claims", "email")) return;
    if (this.#programs.some((program) => program.selects("claims", "email_verified"))) return;
    this.#invalid(`${at}.username.expression`, name.source, EMAIL_IS_VERIFIED);
  }

  #checkMapping(mapping: JsonObject, at: string, isRequired: boolean): Program | undefined {
    const [claim, expression] = [stringIn(mapping, "claim"), stringIn(mapping, "expression")];
    if (claim !== "" && expression !== "") this.#invalid(at, "", BOTH);
    else if (expression !== "") {
      this.#unset(mapping, "prefix", at, NOT_WITH_EXPRESSION);
      const program = this.#compile(expression, `${at}.expression`, "claims", false);
      // Compat: groups may use an unverified email address.
      if (!isRequired) this.#programs.pop();
      return program;
    } else if (claim === "" && isRequired) this.#errors.push(required(at, NEITHER));
    else if (claim !== "" && !hasField(mapping, "prefix")) {
      const why =
        "prefix is required when claim is set. It can be set to an empty string to disable prefixing";
      this.#errors.push(required(`${at}.prefix`, why));
    }
    return undefined;
  }

  #checkExtra(mappings: JsonObject, at: string): void {
    const keys = new Set<string>();
    for (const [index, mapping] of objectsIn(mappings, "extra").entries()) {
      const field = `${at}[${index}]`;
      const key = stringIn(mapping, "key");
      this.#checkExtraKey(key, `${field}.key`);
      const again = repeated(keys, key, `${field}.key`);
      this.#errors.push(...again);
      if (again.length > 0) continue;
      const expression = stringIn(mapping, "valueExpression");
      if (expression === "") this.#errors.push(required(`${field}.valueExpression`));
      else this.#compile(expression, `${field}.valueExpression`, "claims", false);
    }
  }

  #checkExtraKey(key: string, field: string): void {
    const slash = key.indexOf("/");
    const domain = key.slice(0, Math.max(slash, 0));
    if (key === "") this.#errors.push(required(field));
    else if (slash <= 0 || slash === key.length - 1) {
      this.#invalid(field, key, 'must be a domain-prefixed path (such as "acme.io/foo")');
    } else for (const why of checkDns1123Subdomain(domain)) this.#invalid(field, domain, why);
    if (key !== key.toLowerCase()) this.#invalid(field, key, "must be lowercase");
    if (/(^|\.)(kubernetes|k8s)\.io$/.test(domain)) {
      const why = "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use";
      this.#invalid(field, key, why);
    }
  }

  #checkUserRules(at: string): void {
    const expressions = new Set<string>();
    for (const [index, rule] of objectsIn(this.#given, "userValidationRules").entries()) {
      const field = `${at}[${index}].expression`;
      const expression = stringIn(rule, "expression");
      if (expression === "") {
        this.#errors.push(required(field));
        continue;
      }
      const again = repeated(expressions, expression, field);
      this.#errors.push(...again);
      if (again.length === 0) this.#compile(expression, field, "user", true);
    }
  }

  #compile(
    expression: string,
    field: string,
    variable: "claims" | "user",
    isRule: boolean,
  ): Program | undefined {
    const { program, problem } = compileExpression(expression, variable, isRule);
    if (program === undefined) this.#invalid(field, expression, problem);
    else if (variable === "claims") this.#programs.push(program);
    return program;
  }

  #unset(holder: JsonObject, key: string, at: string, why: string): void {
    const isSet = key === "prefix" ? hasField(holder, key) : stringIn(holder, key) !== "";
    if (isSet) this.#invalid(`${at}.${key}`, stringIn(holder, key), why);
  }

  #invalid(field: string, value: unknown, why: string): void {
    this.#errors.push(invalid(field, value === undefined ? omitted : value, why));
  }
}

function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false;
  }
}
