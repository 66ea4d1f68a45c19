/**
 * ListOptions from the query: selectors, resourceVersion, pagination; for lists, watches and
 * deletecollection. A parse error is a 400, an invalid combination a 422 of kind ListOptions, both with
 * kube-apiserver's messages.
 */
import type { FeatureGates } from "@quorate/base/feature-gates";
import {
  badRequest,
  expired,
  type FieldError,
  FieldSelector,
  forbidden,
  goQuote,
  invalidObject,
  type LabelSelector,
  notSupported,
  parseFieldSelector,
  parseLabelSelector,
  type ShardSelector,
  unclassified,
} from "@quorate/object";
import type { ListOptions, ObjectStores, ReadPoint, WatchOptions } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { RequestQuery } from "./request-query.ts";

type Match = NonNullable<ReadPoint["resourceVersionMatch"]>;

interface Selection {
  readonly labelSelector?: LabelSelector;
  readonly fieldSelector?: FieldSelector;
  readonly resourceVersion?: string;
  readonly resourceVersionMatch?: Match;
}

const MATCHES: readonly string[] = ["Exact", "NotOlderThan", ""];

/** For lists and deletecollection. Throws a 400 or 422 that names the parameter. */
export function parseListOptions(
  query: RequestQuery,
  resource: ResourceTable,
  namespace: string,
  past?: RevisionFinder,
): ListOptions {
  if (query.text === "") return { namespace };
  const limit = query.integer("limit");
  query.integer("timeoutSeconds");
  const next = query.text1("continue");
  const asOf = parseAsOf(query, past && ((wallMs) => past.findRevisionAt(wallMs, resource)));
  const selection: Selection = {
    ...parseSelection(query, resource),
    ...(asOf !== "" && { resourceVersion: asOf, resourceVersionMatch: "Exact" }),
  };
  const errors: FieldError[] = [];
  const { resourceVersion = "", resourceVersionMatch: match = "" } = selection;
  if (match !== "") {
    if (resourceVersion === "") {
      errors.push(
        forbidden(
          "resourceVersionMatch",
          `resourceVersionMatch is forbidden unless resourceVersion is provided`,
        ),
      );
    }
    if (next !== "") errors.push(matchWithContinue());
    if (!MATCHES.includes(match)) errors.push(notSupported("resourceVersionMatch", match, MATCHES));
    if (match === "Exact" && resourceVersion === "0") {
      errors.push(
        forbidden(
          "resourceVersionMatch",
          'resourceVersionMatch "exact" is forbidden for resourceVersion "0"',
        ),
      );
    }
  }
  if (query.has("sendInitialEvents")) {
    errors.push(forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list"));
  }
  reject(errors);
  return {
    namespace,
    ...selection,
    limit: limit === undefined || limit <= 0 ? undefined : limit,
    continue: next === "" ? undefined : next,
  };
}

/** The parsed options of a watch; `timeoutSeconds` is undefined if the client gave none. */
export interface ParsedWatch {
  readonly options: WatchOptions;
  readonly timeoutSeconds: number | undefined;
}

/** `name` restricts the watch to one object (legacy watch paths). */
export function parseWatchOptions(
  query: RequestQuery,
  resource: ResourceTable,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  gates: FeatureGates,
): ParsedWatch {
  const timeoutSeconds = query.integer("timeoutSeconds");
  query.integer("limit");
  const selection = parseSelection(query, resource, name);
  const sendInitialEvents = query.has("sendInitialEvents") ? query.isTrue("sendInitialEvents") : undefined;
  const match = selection.resourceVersionMatch ?? "";
  const errors: FieldError[] = [];
  if (sendInitialEvents !== undefined) {
    if (match === "") {
      errors.push(
        forbidden(
          "resourceVersionMatch",
          "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan",
        ),
      );
    }
    if (!gates.isEnabled("WatchList")) {
      const why = "sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled";
      errors.push(forbidden("sendInitialEvents", why));
    }
  } else if (match !== "") {
    errors.push(
      forbidden(
        "resourceVersionMatch",
        "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided",
      ),
    );
  }
  if (match !== "" && match !== "NotOlderThan") {
    errors.push(notSupported("resourceVersionMatch", match, ["NotOlderThan"]));
  }
  // Compat: clients reuse the options of a list's last page for the watch from its revision. kube-apiserver
  // ignores the token there, and rejects it only with a match, which a watch from now has by default.
  const isFromNow = (selection.resourceVersion ?? "0") === "0" && sendInitialEvents === undefined;
  if (query.text1("continue") !== "" && (match !== "" || (isFromNow && gates.isEnabled("WatchList")))) {
    errors.push(matchWithContinue());
  }
  reject(errors);
  return {
    options: {
      namespace,
      ...selection,
      allowBookmarks: query.isTrue("allowWatchBookmarks"),
      sendInitialEvents,
    },
    timeoutSeconds: timeoutSeconds === undefined || timeoutSeconds <= 0 ? undefined : timeoutSeconds,
  };
}

/**
 * Undefined, not a promise, for a request without a shard selector. As in kube-apiserver the parameter is
 * ignored while its gate is disabled: clients see that from a list without `shardInfo`.
 */
export function readShardSelector(
  query: RequestQuery,
  gates: FeatureGates,
): Promise<ShardSelector> | undefined {
  const text = gates.isEnabled("ShardedListAndWatch") ? query.text1("shardSelector") : "";
  if (text === "") return undefined;
  return import("@quorate/cel/parse-shard-selector").then(({ parseShardSelector }) => {
    const parsed = parseShardSelector(text);
    if (typeof parsed !== "string") return parsed;
    throw gates.hasChange("BadShardSelectorRejected") ? badRequest(parsed) : unclassified(parsed);
  });
}

type RevisionFinder = Pick<ObjectStores, "findRevisionAt">;

/** resourceVersion of a get. */
export function parseReadPoint(query: RequestQuery): ReadPoint | undefined {
  const asOf = parseAsOf(query);
  if (asOf !== "") return { resourceVersion: asOf, resourceVersionMatch: "Exact" };
  const resourceVersion = parseResourceVersion(query);
  return resourceVersion === undefined ? undefined : { resourceVersion };
}

/**
 * An extension: `asOf=<revision>` on a get or a list reads the state at exactly that revision; "" if absent.
 * A list also takes an RFC 3339 time.
 */
function parseAsOf(query: RequestQuery, past?: (wallMs: number) => number | undefined): string {
  const asOf = query.text1("asOf");
  if (asOf === "") return "";
  if (query.text1("resourceVersion") !== "" || query.text1("continue") !== "") {
    throw badRequest("asOf goes with neither resourceVersion nor continue: leave one of them out");
  }
  const wallMs = past && /^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/.test(asOf) ? Date.parse(asOf) : Number.NaN;
  if (!Number.isNaN(wallMs)) {
    const revision = past?.(wallMs);
    if (revision === undefined) throw expired(`asOf: this server was started after ${asOf}`);
    return String(revision);
  }
  checkResourceVersion(asOf);
  if (Number(asOf) === 0) throw badRequest("asOf must be a revision of the past, as resourceVersions are");
  return asOf;
}

function parseSelection(query: RequestQuery, resource: ResourceTable, name = ""): Selection {
  const labels = parseLabelSelector(query.text1("labelSelector"));
  const fields = parseFieldSelector(query.text1("fieldSelector"));
  const given = fields.isEverything ? fields : requireKnownFields(fields, resource);
  const known = name === "" ? given : restrictToName(given, name);
  const match = query.text1("resourceVersionMatch") as Match;
  return {
    labelSelector: labels.isEverything ? undefined : labels,
    fieldSelector: known.isEverything ? undefined : known,
    resourceVersion: parseResourceVersion(query),
    resourceVersionMatch: match === "" ? undefined : match,
  };
}

/** Safety: the name never passes through selector syntax, where a comma in it would change its meaning. */
function restrictToName(selector: FieldSelector, name: string): FieldSelector {
  if (selector.isEverything)
    return new FieldSelector([{ field: "metadata.name", operator: "=", value: name }]);
  if (selector.exactValue("metadata.name") === name) return selector;
  throw badRequest("fieldSelector metadata.name doesn't match requested name");
}

/** For an unsupported field, kube-apiserver's error lists the supported ones. */
function requireKnownFields(selector: FieldSelector, resource: ResourceTable): FieldSelector {
  const { group, version, kind, namespaced, fieldSelectors, customKind } = resource;
  const hasOwnFields = fieldSelectors.length > 0 || customKind !== undefined;
  // Compat: a kind with fields of its own has no namespace field if it is cluster-scoped, and in one case.
  const hasNamespace = !hasOwnFields || (namespaced && (customKind || kind !== "PodCertificateRequest"));
  const requirements = selector.requirements.map((requirement) => {
    const { field } = requirement;
    if (field === "spec.host" && group === "" && kind === "Pod")
      return { ...requirement, field: "spec.nodeName" };
    if (field === "metadata.name" || fieldSelectors.includes(field)) return requirement;
    if (field === "metadata.namespace" && hasNamespace) return requirement;
    if (!hasOwnFields) {
      const known = '"metadata.name", "metadata.namespace"';
      throw badRequest(`${goQuote(field)} is not a known field selector: only ${known}`);
    }
    const subject = group === "resource.k8s.io" ? ` for ${group}/${version}, Kind=${kind}` : "";
    throw badRequest(`field label not supported${subject}: ${field}`);
  });
  return new FieldSelector(requirements);
}

/** Undefined if absent. Every spelling of zero becomes "0", which means any version and not the first. */
function parseResourceVersion(query: RequestQuery): string | undefined {
  const text = query.text1("resourceVersion");
  if (text === "") return undefined;
  checkResourceVersion(text);
  return Number(text) === 0 ? "0" : text;
}

function checkResourceVersion(text: string): void {
  if (/^[0-9]{1,19}$/.test(text)) return;
  const why = `strconv.ParseUint: parsing ${goQuote(text)}: invalid syntax`;
  throw badRequest(`invalid resource version: resourceVersion: Invalid value: ${goQuote(text)}: ${why}`);
}

function matchWithContinue(): FieldError {
  return forbidden("resourceVersionMatch", "resourceVersionMatch is forbidden when continue is provided");
}

function reject(errors: readonly FieldError[]): void {
  if (errors.length > 0) throw invalidObject({ group: "meta.k8s.io", kind: "ListOptions" }, "", errors);
}
