/** The environment of a container's processes, from its pod and the ConfigMaps and Secrets that it names. */

import { lookupTable } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import {
  fieldOf,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectJson,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { namedData } from "./named-data.ts";

type Texts = Record<string, string>;

/** A missing ConfigMap or Secret counts as empty. */
export async function environmentOf(
  api: ApiClient,
  pod: KubernetesObject,
  container: JsonObject,
): Promise<Texts> {
  const { namespace = "", name = "" } = pod.metadata;
  const read = async (kind: "configmaps" | "secrets", of: string): Promise<Texts> => {
    const data = await namedData(api, namespace, kind, of);
    return lookupTable(Object.fromEntries([...data].map(([key, bytes]) => [key, bytes.toString("utf8")])));
  };
  const { hostname, port } = api.url;
  const environment: Texts = lookupTable({
    HOSTNAME: name,
    // The cluster IP of the kubernetes Service is not reachable from here.
    KUBERNETES_SERVICE_HOST: hostname.replace(/^\[|\]$/g, ""),
    KUBERNETES_SERVICE_PORT: port || "443",
  });
  for (const source of objectsIn(container, "envFrom")) {
    const prefix = stringIn(source, "prefix");
    const map = stringIn(objectIn(source, "configMapRef"), "name");
    const secret = stringIn(objectIn(source, "secretRef"), "name");
    const texts = map === "" ? await read("secrets", secret) : await read("configmaps", map);
    for (const [key, value] of Object.entries(texts)) environment[prefix + key] = value;
  }
  for (const one of objectsIn(container, "env")) {
    const from = objectIn(one, "valueFrom");
    const map = objectIn(from, "configMapKeyRef");
    const secret = objectIn(from, "secretKeyRef");
    const field = stringIn(objectIn(from, "fieldRef"), "fieldPath");
    let value = stringIn(one, "value").replace(
      /\$\((\w+)\)/g,
      (whole, key: string) => environment[key] ?? whole,
    );
    if (field !== "") value = fieldAt(pod, field);
    else if (stringIn(map, "name") !== "") {
      value = (await read("configmaps", stringIn(map, "name")))[stringIn(map, "key")] ?? "";
    } else if (stringIn(secret, "name") !== "") {
      value = (await read("secrets", stringIn(secret, "name")))[stringIn(secret, "key")] ?? "";
    }
    environment[stringIn(one, "name")] = value;
  }
  return environment;
}

/** Downward API fields such as `metadata.labels['app']` and `status.podIP`; maps as `key="value"` lines. */
export function fieldAt(pod: KubernetesObject, path: string): string {
  const [, map, key] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path) ?? [];
  if (map !== undefined) return stringIn(objectIn(pod.metadata, map), key!);
  let value: unknown = pod;
  for (const part of path.split(".")) value = fieldOf(value, part);
  if (typeof value === "string") return value;
  return Object.entries(value ?? {})
    .map(([key, one]) => `${key}=${objectJson(one)}\n`)
    .join("");
}
