/**
 * `authorizer.group('apps').resource('deployments').check('create').allowed()`: the authorizer library, which
 * builds authorization checks step by step. The host supplies the authorizer.
 */
import { checkDns1123Label, checkDns1123Subdomain } from "@quorate/object";
import { Boxed, struct, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { declare } from "./declaration.ts";

/** An authorization check: a verb on a path or on a resource. All strings are as the expression gave them. */
export interface AuthorizerCheck {
  readonly verb?: string;
  /** For non-resource requests. */
  readonly path?: string;
  readonly group?: string;
  readonly resource?: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
  /** The service account to check instead of the requesting user. */
  readonly serviceAccount?: { readonly namespace: string; readonly name: string };
}

/** The authorizer's decision. */
export interface AuthorizerDecision {
  readonly allowed: boolean;
  readonly reason: string;
  readonly error?: string | undefined;
}

/** Synchronous: an expression can't wait. */
export type Authorize = (attributes: AuthorizerCheck) => AuthorizerDecision;

const named = (name: string) => struct(`kubernetes.authorization.${name}`);

/** The type of `authorizer`. */
export const AUTHORIZER = named("Authorizer");
const PATH_CHECK = named("PathCheck");
const GROUP_CHECK = named("GroupCheck");
/** The type of `authorizer.requestResource`. */
export const RESOURCE_CHECK = named("ResourceCheck");
const DECISION = named("Decision");

/** A check under construction; its type determines which methods may follow. */
class CheckBuilder extends Boxed {
  readonly authorize: Authorize;
  readonly type: Type;
  readonly attributes: AuthorizerCheck;

  constructor(authorize: Authorize, type: Type, attributes: AuthorizerCheck) {
    super();
    this.authorize = authorize;
    this.type = type;
    this.attributes = attributes;
  }

  with(more: AuthorizerCheck, type: Type = this.type): CheckBuilder {
    return new CheckBuilder(this.authorize, type, { ...this.attributes, ...more });
  }

  equals(other: unknown): boolean {
    return other === this;
  }
}

class Decision extends Boxed {
  readonly outcome: AuthorizerDecision;

  constructor(outcome: AuthorizerDecision) {
    super();
    this.outcome = outcome;
  }

  get type(): Type {
    return DECISION;
  }

  equals(other: unknown): boolean {
    return other === this;
  }
}

/** The value of `authorizer`. */
export function authorizerValue(authorize: Authorize): unknown {
  return new CheckBuilder(authorize, AUTHORIZER, {});
}

/** The value of `authorizer.requestResource`: a check of the request's own resource. */
export function requestResourceValue(authorize: Authorize, resource: AuthorizerCheck): unknown {
  return new CheckBuilder(authorize, RESOURCE_CHECK, resource);
}

function ofServiceAccount(authorizer: CheckBuilder, namespace: string, name: string): unknown {
  if (checkDns1123Subdomain(name).length > 0) return new CelError("Invalid service account name");
  if (checkDns1123Label(namespace).length > 0) return new CelError("Invalid service account namespace");
  return authorizer.with({ serviceAccount: { namespace, name } });
}

/** One builder method of a check; some arguments may not be blank. */
const word =
  (key: keyof AuthorizerCheck, type?: Type, isNeeded = false) =>
  (inquiry: CheckBuilder, value: string): unknown =>
    isNeeded && value.trim() === ""
      ? new CelError(`${key} must not be empty`)
      : inquiry.with({ [key]: value }, type);

const check = ({ authorize, attributes }: CheckBuilder, verb: string) =>
  new Decision(authorize({ ...attributes, verb }));

/** Functions of authorization. */
export const AUTHORIZATION = declare(
  {
    "authorizer_path: (Authorizer).path(string) -> PathCheck": word("path", PATH_CHECK, true),
    "authorizer_group: (Authorizer).group(string) -> GroupCheck": word("group", GROUP_CHECK),
    "authorizer_serviceaccount: (Authorizer).serviceAccount(string, string) -> Authorizer": ofServiceAccount,
    "groupcheck_resource: (GroupCheck).resource(string) -> ResourceCheck": word(
      "resource",
      RESOURCE_CHECK,
      true,
    ),
    "resourcecheck_subresource: (ResourceCheck).subresource(string) -> ResourceCheck": word("subresource"),
    "resourcecheck_namespace: (ResourceCheck).namespace(string) -> ResourceCheck": word("namespace"),
    "resourcecheck_name: (ResourceCheck).name(string) -> ResourceCheck": word("name"),
    "authorizer_fieldselector: (ResourceCheck).fieldSelector(string) -> ResourceCheck": word("fieldSelector"),
    "authorizer_labelselector: (ResourceCheck).labelSelector(string) -> ResourceCheck": word("labelSelector"),
    "pathcheck_check: (PathCheck).check(string) -> Decision": check,
    "resourcecheck_check: (ResourceCheck).check(string) -> Decision": check,
    "decision_errored: (Decision).errored() -> bool": ({ outcome }: Decision) => outcome.error !== undefined,
    "decision_error: (Decision).error() -> string": ({ outcome }: Decision) => outcome.error ?? "",
    "decision_allowed: (Decision).allowed() -> bool": ({ outcome }: Decision) => outcome.allowed,
    "decision_reason: (Decision).reason() -> string": ({ outcome }: Decision) => outcome.reason,
  },
  {
    ...{ Authorizer: AUTHORIZER, PathCheck: PATH_CHECK, GroupCheck: GROUP_CHECK },
    ...{ ResourceCheck: RESOURCE_CHECK, Decision: DECISION },
  },
);
