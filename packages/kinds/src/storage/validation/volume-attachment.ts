/** Validation of VolumeAttachments. */
import type { FieldError } from "@quorate/object";
import { exceedsBytes, FieldErrors } from "@quorate/schema";
import type {
  VolumeAttachment,
  VolumeAttachmentSource,
  VolumeAttachmentStatus,
} from "@quorate/schema/api/storage/v1";
import { validateInlineVolumeSpec } from "../../core/persistent-volume/validation.ts";
import type { Gated } from "../../generic/validation.ts";

const METADATA_BYTES_MAX = 256 * 1024;
const MESSAGE_BYTES_MAX = 1024;

/** The spec and the status. */
export function validateVolumeAttachment(attachment: VolumeAttachment, context: Gated): FieldError[] {
  return attachmentErrors(attachment, true, context);
}

function attachmentErrors(
  { spec, status }: VolumeAttachment,
  checksFormats: boolean,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors(gates);
  const { persistentVolumeName: name } = spec.source;
  if (checksFormats) errors.driverName("spec.attacher", spec.attacher);
  else if (spec.attacher === "") errors.required("spec.attacher");
  validateSource(spec.source, errors);
  if (checksFormats && name !== undefined) errors.subdomain("spec.source.persistentVolumeName", name);
  errors.subdomain("spec.nodeName", spec.nodeName);
  validateStatus(status, errors);
  return errors.list;
}

function validateSource(
  { inlineVolumeSpec, persistentVolumeName: name }: VolumeAttachmentSource,
  errors: FieldErrors,
): void {
  const field = "spec.source";
  const text = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
  if (name === undefined) {
    if (inlineVolumeSpec) validateInlineVolumeSpec(inlineVolumeSpec, `${field}.inlineVolumeSpec`, errors);
    else errors.required(field, text);
    return;
  }
  if (inlineVolumeSpec) errors.forbidden(field, text);
  else if (name === "")
    errors.required(`${field}.persistentVolumeName`, "must specify non empty persistentVolumeName");
}

function validateStatus(status: VolumeAttachmentStatus | undefined, errors: FieldErrors): void {
  const metadata = Object.entries(status?.attachmentMetadata ?? {}).flat();
  if (Buffer.byteLength(metadata.join("")) > METADATA_BYTES_MAX) {
    errors.tooLong("status.attachmentMetadata", METADATA_BYTES_MAX);
  }
  for (const key of ["attachError", "detachError"] as const) {
    const { message = "", errorCode = 0 } = status?.[key] ?? {};
    if (exceedsBytes(message, MESSAGE_BYTES_MAX)) errors.tooLong(`status.${key}.message`, MESSAGE_BYTES_MAX);
    if (errorCode < 0) {
      errors.invalid(`status.${key}.errorCode`, errorCode, "must be between 0 and 2147483647, inclusive");
    }
  }
}

/** Of the object and of its status; the spec is immutable. */
export function validateVolumeAttachmentUpdate(
  next: VolumeAttachment,
  current: VolumeAttachment,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(next.spec, current.spec, "spec");
  const checksFormats = context.gates.hasChange("AttachmentFormatsOnUpdate");
  return [...attachmentErrors(next, checksFormats, context), ...errors.list];
}
