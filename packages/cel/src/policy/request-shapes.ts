/**
 * The types of `request` and `namespaceObject`. Both are checked when an expression is compiled, but their
 * values are plain JSON: times are strings in them.
 */
import type { Field, Shape } from "../type/shape.ts";
import { BOOL, DYN, INT, listOf, mapOf, STRING, struct, TIMESTAMP, type Type } from "../type/type.ts";

function plain(type: Type): Shape {
  return { type, maxElements: Infinity, minBytes: 0 };
}

/** An object type with these fields. */
export function object(name: string, fields: Readonly<Record<string, Type | Shape>>): Shape {
  const known = new Map<string, Field>(
    Object.entries(fields).map(([key, field]) => [
      key,
      { key, shape: "kind" in field ? plain(field) : field },
    ]),
  );
  const type = struct(name, (field) => known.get(field)?.shape.type);
  return { type, maxElements: Infinity, minBytes: 0, fields: known };
}

/** A list of one shape. */
export function plainList(element: Shape): Shape {
  return { ...plain(listOf(element.type)), element };
}

const TEXTS = listOf(STRING);
const LABELS = mapOf(STRING, STRING);

const kind = object("kubernetes.GroupVersionKind", { group: STRING, version: STRING, kind: STRING });
const resource = object("kubernetes.GroupVersionResource", {
  group: STRING,
  version: STRING,
  resource: STRING,
});
const userInfo = object("kubernetes.UserInfo", {
  ...{ username: STRING, uid: STRING, groups: TEXTS },
  extra: mapOf(STRING, TEXTS),
});

/** An admission request, as webhooks get it, without the objects. */
export const REQUEST: Shape = object("kubernetes.AdmissionRequest", {
  ...{ kind, resource, subResource: STRING, requestKind: kind, requestResource: resource },
  ...{ requestSubResource: STRING, name: STRING, namespace: STRING, operation: STRING, userInfo },
  ...{ dryRun: BOOL, options: DYN },
});

const condition = object("kubernetes.NamespaceCondition", {
  ...{ status: STRING, type: STRING, lastTransitionTime: TIMESTAMP, message: STRING, reason: STRING },
});

/** The request's namespace. */
export const NAMESPACE_OBJECT: Shape = object("kubernetes.Namespace", {
  metadata: object("kubernetes.NamespaceMetadata", {
    ...{ name: STRING, generateName: STRING, namespace: STRING, labels: LABELS, annotations: LABELS },
    // Compat: kube-apiserver declares it this way, so it can't be read there either.
    ...{ UID: STRING, creationTimestamp: TIMESTAMP, deletionGracePeriodSeconds: INT },
    ...{ deletionTimestamp: TIMESTAMP, generation: INT, resourceVersion: STRING, finalizers: TEXTS },
  }),
  spec: object("kubernetes.NamespaceSpec", { finalizers: TEXTS }),
  status: object("kubernetes.NamespaceStatus", { conditions: plainList(condition), phase: STRING }),
});
