/**
 * The fields of a pod's spec that decide which checks it fails. The names of volumes appear only in details,
 * and are left out since each pod has its own for its token: pods of one template are equal in these fields.
 */
import type { FieldMask } from "@quorate/schema";
import { VOLUME_TYPES } from "./restricted-checks.ts";

const CONTAINER = {
  name: true,
  securityContext: true,
  ports: { hostPort: true },
  livenessProbe: true,
  readinessProbe: true,
  startupProbe: true,
  lifecycle: true,
} as const;

/** Safety: a check that reads another field must add it here. */
export const CHECKED_SPEC_FIELDS: FieldMask = {
  initContainers: CONTAINER,
  containers: CONTAINER,
  ephemeralContainers: CONTAINER,
  volumes: Object.fromEntries(VOLUME_TYPES.map((type) => [type, {}])),
  securityContext: true,
  hostNetwork: true,
  hostPID: true,
  hostIPC: true,
  hostUsers: true,
  os: true,
};
