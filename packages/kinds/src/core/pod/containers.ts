/** Visits the containers of a pod spec in kube-apiserver's order: init, regular, ephemeral. */
import type { Container, PodSpec } from "@quorate/schema/api/core/v1";

const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;

/** Calls `visit` with each container and its path below `field`, the path of the spec. */
export function forEachContainer(
  spec: PodSpec,
  field: string,
  visit: (container: Container, field: string) => void,
): void {
  for (const list of LISTS) {
    spec[list]?.forEach((container, index) => {
      visit(container, `${field}.${list}[${index}]`);
    });
  }
}

/** Whether any container passes the test. */
export function someContainer(spec: PodSpec, test: (container: Container) => boolean): boolean {
  return LISTS.some((list) => spec[list]?.some(test));
}

/** Whether an init container keeps running beside the regular ones. */
export function isSidecar(container: Pick<Container, "restartPolicy">): boolean {
  return container.restartPolicy === "Always";
}
