/**
 * The five conditions of a terminating namespace, with kube-controller-manager's messages. Lists are sorted,
 * so that a message changes only when its content does.
 */
import { type JsonObject, setCondition } from "@quorate/object";

/** The result of one pass over a namespace's content. */
export interface ContentResult {
  /** Remaining objects, by resource. */
  readonly remaining: readonly {
    readonly group: string;
    readonly resource: string;
    readonly count: number;
  }[];
  /** How many objects wait for each finalizer. */
  readonly finalizers: ReadonlyMap<string, number>;
  /** Aggregated APIs whose discovery failed, as `group/version`. */
  readonly undiscovered: readonly string[];
  /** Deletion errors. */
  readonly errors: readonly string[];
}

interface Row {
  readonly type: string;
  readonly okReason: string;
  readonly okMessage: string;
  /** Reason and message if the condition is true. */
  readonly trouble: (found: ContentResult) => readonly [reason: string, message: string] | undefined;
}

function discoveryFailed({ undiscovered }: ContentResult): readonly [string, string] | undefined {
  if (undiscovered.length === 0) return undefined;
  const list = [...undiscovered]
    .sort()
    .map((one) => `${one}: the server is currently unable to handle the request`);
  const failed = `Discovery failed for some groups, ${undiscovered.length} failing`;
  const message = `unable to retrieve the complete list of server APIs: ${list.join(", ")}`;
  return ["DiscoveryFailed", `${failed}: ${message}`];
}

function contentRemains({ remaining }: ContentResult): readonly [string, string] | undefined {
  if (remaining.length === 0) return undefined;
  const texts = remaining.map(({ resource, group, count }) => {
    return `${resource}.${group} has ${count} resource instances`;
  });
  return ["SomeResourcesRemain", `Some resources are remaining: ${texts.sort().join(", ")}`];
}

function finalizersRemain({ finalizers }: ContentResult): readonly [string, string] | undefined {
  if (finalizers.size === 0) return undefined;
  const texts = [...finalizers].map(([name, count]) => `${name} in ${count} resource instances`);
  const list = texts.sort().join(", ");
  return ["SomeFinalizersRemain", `Some content in the namespace has finalizers remaining: ${list}`];
}

function deletionFailed({ errors }: ContentResult): readonly [string, string] | undefined {
  if (errors.length === 0) return undefined;
  const list = [...errors].sort().join(", ");
  return [
    "ContentDeletionFailed",
    `Failed to delete all resource types, ${errors.length} remaining: ${list}`,
  ];
}

/** In the order in which they are written. The second never fails here. */
const ROWS: readonly Row[] = [
  {
    type: "NamespaceDeletionDiscoveryFailure",
    okReason: "ResourcesDiscovered",
    okMessage: "All resources successfully discovered",
    trouble: discoveryFailed,
  },
  {
    type: "NamespaceDeletionGroupVersionParsingFailure",
    okReason: "ParsedGroupVersions",
    okMessage: "All legacy kube types successfully parsed",
    trouble: () => undefined,
  },
  {
    type: "NamespaceDeletionContentFailure",
    okReason: "ContentDeleted",
    okMessage: "All content successfully deleted, may be waiting on finalization",
    trouble: deletionFailed,
  },
  {
    type: "NamespaceContentRemaining",
    okReason: "ContentRemoved",
    okMessage: "All content successfully removed",
    trouble: contentRemains,
  },
  {
    type: "NamespaceFinalizersRemaining",
    okReason: "ContentHasNoFinalizers",
    okMessage: "All content-preserving finalizers finished",
    trouble: finalizersRemain,
  },
];

/** Sets the conditions in the status; false if unchanged. `now` is RFC 3339. */
export function updateNamespaceConditions(
  namespaceStatus: JsonObject,
  found: ContentResult,
  now: string,
): boolean {
  let isChanged = false;
  for (const { type, okReason, okMessage, trouble } of ROWS) {
    const problem = trouble(found);
    const status = problem ? "True" : "False";
    const [reason, message] = problem ?? [okReason, okMessage];
    if (setCondition(namespaceStatus, { type, status, lastTransitionTime: now, reason, message }))
      isChanged = true;
  }
  return isChanged;
}
