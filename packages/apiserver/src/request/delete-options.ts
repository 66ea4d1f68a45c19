/**
 * DeleteOptions from the body or, where there is none, from the query.
 */
import {
  type FieldError,
  invalid,
  invalidObject,
  type JsonObject,
  notSupported,
  type StatusError,
} from "@quorate/object";
import type { DeleteOptions } from "@quorate/registry";
import type { RequestQuery } from "./request-query.ts";
import { checkDryRun } from "./write-options.ts";

/** The parsed options of a deletion. */
export interface ParsedDelete {
  readonly options: DeleteOptions;
  readonly dryRun: boolean;
  /** The options as the client gave them, for admission. */
  readonly given: JsonObject;
}

/** The option of an unsafe deletion. */
export const UNSAFE_OPTION = "ignoreStoreReadErrorWithClusterBreakingPotential";

/** Options that need the object's content. */
const SAFE_ONLY = ["propagationPolicy", "orphanDependents", "gracePeriodSeconds", "preconditions"];
const POLICIES = ["Foreground", "Background", "Orphan"];

/** Throws a 400 or 422 that names the parameter. */
export function deleteOptionsFromQuery(query: RequestQuery, hasUnsafeOption: boolean): ParsedDelete {
  if (query.text === "") return { options: {}, dryRun: false, given: {} };
  const grace = query.integer("gracePeriodSeconds");
  const named = ["uid", "resourceVersion"].filter((name) => query.text1(name));
  const preconditions = Object.fromEntries(named.map((name) => [name, query.text1(name)]));
  return checked(
    {
      ...(named.length === 0 ? {} : { preconditions }),
      ...(grace === undefined ? {} : { gracePeriodSeconds: grace }),
      ...(query.has("orphanDependents") ? { orphanDependents: query.isTrue("orphanDependents") } : {}),
      ...(query.has("propagationPolicy") ? { propagationPolicy: query.text1("propagationPolicy") } : {}),
      ...(query.has(UNSAFE_OPTION) ? { [UNSAFE_OPTION]: query.isTrue(UNSAFE_OPTION) } : {}),
      dryRun: query.all("dryRun"),
    },
    hasUnsafeOption,
  );
}

/** `body` has been decoded as a DeleteOptions. Without `hasUnsafeOption` that option is dropped. */
export function deleteOptionsFromBody(body: JsonObject, hasUnsafeOption = false): ParsedDelete {
  return checked(body, hasUnsafeOption);
}

/** The 422 of options that are not valid. */
export function invalidDeleteOptions(errors: readonly FieldError[]): StatusError {
  return invalidObject({ group: "meta.k8s.io", kind: "DeleteOptions" }, "", errors);
}

/** Safety: an unsafe deletion shows in `given` alone. Only the handler that authorizes it passes it on. */
function checked(sent: JsonObject, hasUnsafeOption: boolean): ParsedDelete {
  const { [UNSAFE_OPTION]: _unsafe, ...safe } = sent;
  const given = hasUnsafeOption ? sent : safe;
  const errors: FieldError[] = [];
  const { gracePeriodSeconds, orphanDependents, propagationPolicy, preconditions } = given;
  const dryRun = (given.dryRun ?? []) as string[];
  if (orphanDependents !== undefined && propagationPolicy !== undefined) {
    errors.push(
      invalid(
        "propagationPolicy",
        propagationPolicy,
        "orphanDependents and deletionPropagation cannot be both set",
      ),
    );
  }
  if (propagationPolicy !== undefined && !POLICIES.includes(String(propagationPolicy))) {
    errors.push(notSupported("propagationPolicy", propagationPolicy, [...POLICIES, "nil"]));
  }
  checkDryRun(dryRun, errors);
  for (const other of given[UNSAFE_OPTION] === true ? SAFE_ONLY : []) {
    if (given[other] === undefined) continue;
    errors.push(invalid(UNSAFE_OPTION, true, `cannot be set together with .${other}`));
  }
  if (errors.length > 0) throw invalidDeleteOptions(errors);
  const options = { gracePeriodSeconds, orphanDependents, propagationPolicy, preconditions };
  for (const key of Object.keys(options) as (keyof typeof options)[]) {
    if (options[key] === undefined) delete options[key];
  }
  const { dryRun: _stages, ...said } = given;
  return {
    options: options as DeleteOptions,
    dryRun: dryRun.length > 0,
    given: dryRun.length > 0 ? { ...said, dryRun } : said,
  };
}
