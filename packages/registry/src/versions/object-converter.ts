/** The interface to CRD conversion webhooks. */
import type { JsonObject, KubernetesObject } from "@quorate/object";

/** Objects that are to be converted together. */
export interface ConversionRequest {
  /** For messages: `widgets.example.com`. */
  readonly resource: string;
  readonly objects: readonly KubernetesObject[];
  /** The apiVersion that they are to have. */
  readonly apiVersion: string;
  /** `spec.conversion.webhook` of the CRD. */
  readonly webhook: JsonObject;
}

/**
 * Returns the objects in the same order, each in the wanted apiVersion. Rejects with a StatusError, ready for
 * the client, where the webhook fails or returns anything else.
 */
export type ConvertObjects = (request: ConversionRequest) => Promise<readonly KubernetesObject[]>;
