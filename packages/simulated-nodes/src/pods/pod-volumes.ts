/**
 * A pod's volumes as host directories, for the processes in its containers: files for ConfigMap, Secret,
 * token and downward API volumes, an empty directory for all others.
 */
import { mkdir, rename, stat, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import type { ApiClient } from "@quorate/client";
import {
  hasField,
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { Mount } from "../containers/container-root.ts";
import { fieldAt } from "./environment.ts";
import { namedData } from "./named-data.ts";

/** As in the kubelet: changes in the API reach a volume within this time. */
const REFRESH_MS = 60_000;
const MODE = 0o644;

/** The volumes of one pod. */
export class PodVolumes {
  readonly #api: ApiClient;
  readonly #folder: string;
  readonly #written = new Map<string, { readonly atMs: number; readonly done: Promise<void> }>();

  constructor(api: ApiClient, folder: string) {
    this.#api = api;
    this.#folder = folder;
  }

  /** The mounts of a container; their files exist and are at most a minute old. */
  async mountsOf(pod: KubernetesObject, container: JsonObject): Promise<Mount[]> {
    const mounts: Mount[] = [];
    for (const mount of objectsIn(container, "volumeMounts")) {
      const name = stringIn(mount, "name");
      const volume = objectsIn(pod.spec, "volumes").find((one) => stringIn(one, "name") === name) ?? {};
      const folder = join(this.#folder, name);
      await this.#keep(pod, volume, folder);
      const from = inside(folder, stringIn(mount, "subPath"));
      const isFile = (await stat(from).catch(() => undefined))?.isFile() ?? false;
      if (!isFile) await mkdir(from, { recursive: true });
      const isWritten = ["configMap", "secret", "projected", "downwardAPI"].some((one) =>
        hasField(volume, one),
      );
      const isReadOnly = isWritten || isTrueIn(mount, "readOnly");
      mounts.push({ from, to: inside("/", stringIn(mount, "mountPath")), isFile, isReadOnly });
    }
    // A nested mount comes after its parent.
    return mounts.sort((a, b) => a.to.length - b.to.length);
  }

  #keep(pod: KubernetesObject, volume: JsonObject, folder: string): Promise<void> {
    const known = this.#written.get(folder);
    if (known !== undefined && Date.now() - known.atMs < REFRESH_MS) return known.done;
    const done = this.#write(pod, volume, folder);
    this.#written.set(folder, { atMs: Date.now(), done });
    return done;
  }

  async #write(pod: KubernetesObject, volume: JsonObject, folder: string): Promise<void> {
    await mkdir(folder, { recursive: true });
    const projected = objectIn(volume, "projected");
    for (const source of [volume, ...objectsIn(projected, "sources")]) {
      for (const [path, bytes, mode] of await this.#filesOf(
        pod,
        source,
        numberIn(projected, "defaultMode"),
      )) {
        const file = inside(folder, path);
        await mkdir(dirname(file), { recursive: true });
        // Readers see the old file or the new one.
        await writeFile(`${file}.new`, bytes, { mode: mode || MODE });
        await rename(`${file}.new`, file);
      }
    }
  }

  async #filesOf(
    pod: KubernetesObject,
    source: JsonObject,
    defaultMode: number,
  ): Promise<(readonly [string, Buffer, number])[]> {
    const { namespace = "" } = pod.metadata;
    const files: (readonly [string, Buffer, number])[] = [];
    for (const [field, kind] of [
      ["configMap", "configmaps"],
      ["secret", "secrets"],
    ] as const) {
      if (!hasField(source, field)) continue;
      const from = objectIn(source, field);
      const mode = numberIn(from, "defaultMode") || defaultMode;
      const data = await namedData(
        this.#api,
        namespace,
        kind,
        stringIn(from, "name") || stringIn(from, "secretName"),
      );
      const items = objectsIn(from, "items");
      if (items.length === 0) files.push(...[...data].map(([key, bytes]) => [key, bytes, mode] as const));
      for (const item of items) {
        const bytes = data.get(stringIn(item, "key"));
        if (bytes !== undefined) files.push([stringIn(item, "path"), bytes, numberIn(item, "mode") || mode]);
      }
    }
    for (const item of objectsIn(objectIn(source, "downwardAPI"), "items")) {
      const value = fieldAt(pod, stringIn(objectIn(item, "fieldRef"), "fieldPath"));
      files.push([stringIn(item, "path"), Buffer.from(value), numberIn(item, "mode") || defaultMode]);
    }
    if (hasField(source, "serviceAccountToken")) {
      const wanted = objectIn(source, "serviceAccountToken");
      const token = await this.#token(pod, wanted);
      if (token !== "") files.push([stringIn(wanted, "path"), Buffer.from(token), defaultMode]);
    }
    return files;
  }

  /** Empty if the API server issues none. */
  async #token(pod: KubernetesObject, wanted: JsonObject): Promise<string> {
    const { namespace, name, uid } = pod.metadata;
    const account = stringIn(pod.spec, "serviceAccountName") || "default";
    const audience = stringIn(wanted, "audience");
    const response = await this.#api
      .call("POST", `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`, {
        apiVersion: "authentication.k8s.io/v1",
        kind: "TokenRequest",
        spec: {
          ...(audience !== "" && { audiences: [audience] }),
          expirationSeconds: numberIn(wanted, "expirationSeconds") || 3600,
          boundObjectRef: { apiVersion: "v1", kind: "Pod", name, uid },
        },
      })
      .catch(() => undefined);
    return stringIn(response?.status, "token");
  }
}

/** `path` below `folder`, safe against path traversal. */
function inside(folder: string, path: string): string {
  return join(folder, resolve("/", path));
}
