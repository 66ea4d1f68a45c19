/**
 * Reads FlowSchemas and priority levels from files, validates them as the API does, and merges them with the
 * cluster's.
 */
import { CodedError, messageOf } from "@quorate/base";
import { type FlowConfiguration, readFlowSchema, readPriorityLevel } from "@quorate/flow";
import { builtinSchema } from "@quorate/kinds";
import { type JsonObject, type KubernetesObject, textOf } from "@quorate/object";
import { readManifests } from "@quorate/testing/manifests";

/** A FlowSchema or a PriorityLevelConfiguration. */
export interface FlowObject extends KubernetesObject {
  readonly kind: string;
}

const GROUP = "flowcontrol.apiserver.k8s.io";
const KINDS: ReadonlySet<string> = new Set(["FlowSchema", "PriorityLevelConfiguration"]);

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** Objects of files and folders. Throws BAD_FLAGS or BAD_MANIFEST that names file, field and fix. */
export async function readFlowObjects(files: readonly string[]): Promise<readonly FlowObject[]> {
  const schema = builtinSchema();
  const now = "2026-01-01T00:00:00Z";
  const out: FlowObject[] = [];
  for (const file of files) {
    for (const given of (await readManifests(file)) as unknown as KubernetesObject[]) {
      const { kind, apiVersion, metadata } = given;
      if (!KINDS.has(kind) || apiVersion !== `${GROUP}/v1`) {
        fail(`--config ${file}: ${apiVersion} ${kind} is neither a FlowSchema nor a level of ${GROUP}/v1`);
      }
      const served = schema.kindOf({ group: GROUP, version: "v1", kind });
      let object: KubernetesObject;
      try {
        object = served.check(given).object as unknown as KubernetesObject;
      } catch (error) {
        fail(`--config ${file}: ${kind} ${metadata.name}: ${messageOf(error)}`);
      }
      served.applyDefaults(object as unknown as JsonObject, { now });
      const context = {
        namespace: "",
        subresource: "",
        now,
        userName: "",
        userGroups: [],
        dryRun: true,
        gates: schema.gates,
      } as const;
      const findings = served.strategy.validateCreate(object, context);
      if (findings.length > 0) {
        fail(`--config ${file}: ${kind} ${metadata.name}: ${findings.map(textOf).join("; ")}`);
      }
      out.push(object);
    }
  }
  return out;
}

/** Of several with one name the last counts. */
export function flowConfiguration(objects: readonly FlowObject[]): FlowConfiguration {
  const last = new Map(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
  const of = (kind: string) => [...last.values()].filter((object) => object.kind === kind);
  return {
    schemas: of("FlowSchema").map(readFlowSchema),
    levels: of("PriorityLevelConfiguration").flatMap((object) => readPriorityLevel(object) ?? []),
  };
}
