/** The containers of a pod with the fields in which they are, as messages name them. */
import { type JsonObject, objectsIn } from "@quorate/object";

const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;

/** All kinds of them. */
export function containersOf(
  spec: JsonObject | undefined,
  lists: readonly (typeof LISTS)[number][] = LISTS,
): { readonly container: JsonObject; readonly field: string }[] {
  return lists.flatMap((list) =>
    objectsIn(spec, list).map((container, index) => ({ container, field: `spec.${list}[${index}]` })),
  );
}
