/** Which free volume a claim gets. */
import {
  fieldOf,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  objectIn,
  Quantity,
  stringIn,
  stringsIn,
} from "@quorate/object";

const sizes = new WeakMap<KubernetesObject, Quantity>();

function sizeOf(volume: KubernetesObject): Quantity {
  let size = sizes.get(volume);
  if (size === undefined) {
    size = Quantity.parse(stringIn(objectIn(volume.spec, "capacity"), "storage"));
    sizes.set(volume, size);
  }
  return size;
}

/** The storage that a claim requests. */
export function requestOf({ spec }: KubernetesObject): string {
  return stringIn(objectIn(objectIn(spec, "resources"), "requests"), "storage");
}

/** The first of the smallest volumes that fit the claim, other than those whose uid is in `taken`. */
export function smallestFit(
  volumes: readonly KubernetesObject[],
  claim: KubernetesObject,
  taken: ReadonlySet<string>,
): KubernetesObject | undefined {
  const selector = labelSelectorFrom((fieldOf(claim.spec, "selector") ?? {}) as LabelSelectorSpec);
  const request = Quantity.parse(requestOf(claim));
  const fits = ({ metadata, spec }: KubernetesObject) =>
    metadata.deletionTimestamp === undefined &&
    !taken.has(metadata.uid!) &&
    ["storageClassName", "volumeMode"].every(
      (field) => stringIn(spec, field) === stringIn(claim.spec, field),
    ) &&
    stringsIn(claim.spec, "accessModes").every((mode) => stringsIn(spec, "accessModes").includes(mode)) &&
    selector.matches(metadata.labels);
  let best: KubernetesObject | undefined;
  for (const volume of volumes) {
    const size = sizeOf(volume);
    if ((best !== undefined && size.compare(sizeOf(best)) >= 0) || !fits(volume)) continue;
    const excess = size.compare(request);
    if (excess === 0) return volume;
    if (excess > 0) best = volume;
  }
  return best;
}
