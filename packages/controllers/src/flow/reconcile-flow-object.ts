/**
 * Puts the server's own flow schemas and priority levels right, by the reference's rules: mandatory ones are
 * what they must be, suggested ones follow the server unless their annotation, or a change by somebody else,
 * says that the administrator keeps them.
 */
import { parseBool } from "@quorate/base";
import { type JsonObject, jsonEqual, type KubernetesObject, objectIn } from "@quorate/object";

const AUTOUPDATE = "apf.kubernetes.io/autoupdate-spec";
const MANDATORY: ReadonlySet<string> = new Set(["exempt", "catch-all"]);

/** What the annotation says; undefined where it says nothing. */
export function autoUpdates({ metadata }: KubernetesObject): boolean | undefined {
  return parseBool(metadata.annotations?.[AUTOUPDATE] ?? "");
}

/** The seats of exempt requests are the administrator's in any case. */
function wantedSpec(object: KubernetesObject, wanted: KubernetesObject): JsonObject {
  const spec = wanted.spec as JsonObject;
  const isExemptLevel = wanted.kind === "PriorityLevelConfiguration" && wanted.metadata.name === "exempt";
  const kept = isExemptLevel && objectIn(object.spec, "exempt");
  return kept ? { ...spec, exempt: kept } : spec;
}

/** Changes `object` in place; false where it is as it should be. */
export function reconcileFlowObject(object: KubernetesObject, wanted: KubernetesObject): boolean {
  const { metadata } = object;
  const said = autoUpdates(object);
  const isMandatory = MANDATORY.has(metadata.name ?? "");
  // Who says nothing and has changed nothing goes with the server.
  const follows = isMandatory || (said ?? metadata.generation === 1);
  const spec = wantedSpec(object, wanted);
  const isChanged = follows && !jsonEqual(object.spec as JsonObject, spec);
  if (isChanged) object.spec = structuredClone(spec);
  if (said === follows) return isChanged;
  metadata.annotations = { ...metadata.annotations, [AUTOUPDATE]: String(follows) };
  return true;
}
