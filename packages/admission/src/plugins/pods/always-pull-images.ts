/**
 * AlwaysPullImages: every image is pulled before it runs, so that nobody runs a private one without the right
 * to pull it, only because the node has it already.
 */
import {
  hasField,
  type JsonObject,
  notSupported,
  objectIn,
  objectsIn,
  stringIn,
  textOf,
} from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";
import { containersOf } from "./pod-containers.ts";

/** Sets the policy of containers and image volumes. */
export class AlwaysPullImages implements AdmissionPlugin {
  readonly name = "AlwaysPullImages";

  concerns(target: AdmissionTarget): boolean {
    return (target.operation === "CREATE" || target.operation === "UPDATE") && isObjectOf(target, "", "pods");
  }

  mutate(request: AdmissionRequest): void {
    if (!hasNewImages(request)) return;
    const { spec } = request.object!;
    for (const { container } of containersOf(spec)) container.imagePullPolicy = "Always";
    for (const { image } of imageVolumes(spec)) image.pullPolicy = "Always";
  }

  validate(request: AdmissionRequest): void {
    if (!hasNewImages(request)) return;
    const { spec } = request.object!;
    const policies = [
      ...containersOf(spec).map(({ container, field }) => ({
        field: `${field}.imagePullPolicy`,
        policy: stringIn(container, "imagePullPolicy"),
      })),
      ...imageVolumes(spec).map(({ image, field }) => ({
        field: `${field}.pullPolicy`,
        policy: stringIn(image, "pullPolicy"),
      })),
    ];
    const wrong = policies.filter(({ policy }) => policy !== "Always");
    if (wrong.length === 0) return;
    const texts = wrong.map(({ field, policy }) => textOf(notSupported(field, policy, ["Always"])));
    throw deny(request, texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`);
  }
}

/** An update without new images is left unchanged. */
function hasNewImages({ operation, object, oldObject }: AdmissionRequest): boolean {
  if (operation !== "UPDATE") return true;
  const imagesOf = (spec: JsonObject | undefined) =>
    containersOf(spec).map(({ container }) => stringIn(container, "image"));
  const known = new Set(imagesOf(oldObject?.spec));
  return imagesOf(object!.spec).some((image) => !known.has(image));
}

function imageVolumes(
  spec: JsonObject | undefined,
): { readonly image: JsonObject; readonly field: string }[] {
  return objectsIn(spec, "volumes").flatMap((volume, index) =>
    hasField(volume, "image")
      ? [{ image: objectIn(volume, "image"), field: `spec.volumes[${index}].image` }]
      : [],
  );
}
