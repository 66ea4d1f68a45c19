/**
 * NamespaceAutoProvision creates a missing namespace on first use; NamespaceExists rejects writes in one that
 * does not exist.
 */
import type { Clock } from "@quorate/base";
import { formatTime, type KubernetesObject, notFound, StatusError } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { SERVER_WRITER } from "../server-writer.ts";

const NAMESPACES = { group: "", resource: "namespaces" };

/** Stores namespaces as the server itself. */
export class NamespaceAutoProvision implements AdmissionPlugin {
  readonly name = "NamespaceAutoProvision";
  readonly #stores: ObjectStores;
  readonly #objects: ObjectLookup;
  readonly #schema: SchemaRegistry;
  readonly #clock: Clock;

  constructor(stores: ObjectStores, schema: SchemaRegistry, clock: Clock) {
    this.#stores = stores;
    this.#objects = new ObjectLookup(stores);
    this.#schema = schema;
    this.#clock = clock;
  }

  concerns({ operation, resource }: AdmissionTarget): boolean {
    return operation === "CREATE" && resource.namespaced;
  }

  async mutate({ dryRun, namespace }: AdmissionRequest): Promise<void> {
    if (dryRun || namespace === "") return;
    if ((await this.#objects.find("", "namespaces", "", namespace)) !== undefined) return;
    const now = formatTime(this.#clock.wallMs());
    const object = { kind: "Namespace", apiVersion: "v1", metadata: { name: namespace } };
    this.#schema
      .kindOf(this.#schema.findResourceOfKind("", "v1", "Namespace")!)
      .applyDefaults(object, { now });
    const context = { ...SERVER_WRITER, namespace: "", subresource: "", now } as const;
    try {
      await this.#stores.store("", "namespaces").create(object as KubernetesObject, context);
    } catch (error) {
      // Another request created it first.
      if (!(error instanceof StatusError) || error.status.code !== 409) throw error;
    }
  }
}

/** Checks all writes in namespaces. */
export class NamespaceExists implements AdmissionPlugin {
  readonly name = "NamespaceExists";
  readonly #objects: ObjectLookup;

  constructor(objects: ObjectLookup) {
    this.#objects = objects;
  }

  concerns({ operation, resource }: AdmissionTarget): boolean {
    return operation !== "CONNECT" && resource.namespaced;
  }

  async validate({ namespace }: AdmissionRequest): Promise<void> {
    if (namespace === "") return;
    if ((await this.#objects.find("", "namespaces", "", namespace)) === undefined) {
      throw notFound(NAMESPACES, namespace);
    }
  }
}
