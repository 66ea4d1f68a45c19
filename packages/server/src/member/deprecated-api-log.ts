/**
 * --deprecated-api-log: one JSON line for each deprecated or removed API that a client has requested.
 * `quorate test-env` reads it, also from the servers that envtest starts. Several processes may append to it.
 */
import { appendFileSync } from "node:fs";
import type { ApiServerOptions } from "@quorate/apiserver";
import { CodedError, type Log, messageOf } from "@quorate/base";
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import { versionText } from "@quorate/base/kubernetes-version";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import { wholeSchema } from "./served-schema.ts";

/** One line of the log. */
export interface ApiUse {
  /** As `batch/v1beta1 cronjobs`. */
  readonly api: string;
  /** `deprecated`, or why the request got 404. */
  readonly state: string;
  /** The replacement or the deprecation warning; may be empty. */
  readonly advice: string;
  /** The product in the User-Agent header. */
  readonly client: string;
}

type Api = Pick<ResourceTable, "group" | "version" | "resource">;

/** Bound: clients choose paths and user agents freely. */
const REQUESTS_MAX = 1_000;
/** Simulated nodes and their controllers are part of the control plane. */
const OWN_CLIENT = /^(kube-controller-manager\/|kube-scheduler\/|[^/]+\/quorate$)/;

/** Throws BAD_FLAGS if the file can't be written. */
export async function openDeprecatedApiLog(
  file: string,
  schema: SchemaRegistry,
  log: Log,
): Promise<ApiServerOptions["observeOutdatedApi"]> {
  try {
    appendFileSync(file, "");
  } catch (error) {
    throw new CodedError("BAD_FLAGS", `--deprecated-api-log ${file} can't be written: ${messageOf(error)}`);
  }
  const builtin = await wholeSchema(DEFAULT_FEATURE_GATES);
  const seen = new Set<string>();
  return (api, userAgent, warning) => {
    const client = /^[^/ ]{0,60}/.exec(userAgent)![0];
    const key = `${nameOf(api)} ${client}`;
    if (seen.has(key) || seen.size >= REQUESTS_MAX || OWN_CLIENT.test(userAgent)) return;
    seen.add(key);
    const found =
      warning === undefined
        ? explainNotServed(api, schema, builtin)
        : { state: "deprecated", advice: warning };
    if (!found) return;
    const use: ApiUse = { api: nameOf(api), ...found, client };
    try {
      // Written before the response, so that the line is there when the client has exited.
      appendFileSync(file, `${JSON.stringify(use)}\n`);
    } catch (error) {
      log("warn", "--deprecated-api-log can't be written", { why: messageOf(error) });
    }
  };
}

function nameOf({ group, version, resource }: Api): string {
  return `${group && `${group}/`}${version} ${resource}`;
}

/** Undefined for a resource that is unknown in every version, such as one whose CRD is not installed. */
function explainNotServed(api: Api, schema: SchemaRegistry, builtin: SchemaRegistry) {
  const { group, version, resource } = api;
  if (resource === "podsecuritypolicies" && (group === "policy" || group === "extensions")) {
    return { state: "removed", advice: "use Pod Security admission" };
  }
  // The resources of `extensions` moved to other built-in groups.
  const isSame = (one: ResourceTable) =>
    one.resource === resource && (one.group === group || (group === "extensions" && !one.customKind));
  const replacement = [...schema.resources()].find(isSame);
  const advice = replacement ? `use ${nameOf(replacement)}` : "";
  const known = builtin.findKnownResource(group, version, resource);
  if (!known) {
    const isRemoved = /alpha|beta/.test(version) && [...builtin.knownResources()].some(isSame);
    return isRemoved || replacement ? { state: isRemoved ? "removed" : "not served", advice } : undefined;
  }
  const { introduced = 0, removed = Number.POSITIVE_INFINITY } = known.lifecycle ?? {};
  const { emulated } = schema.gates.version;
  if (introduced > emulated) return { state: `added in ${versionText(introduced)}`, advice };
  if (removed <= emulated) return { state: `removed in ${versionText(removed)}`, advice };
  return { state: "disabled", advice: advice || "enable it with --runtime-config and --feature-gates" };
}
