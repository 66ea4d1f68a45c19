/** Reads the data of ConfigMaps and Secrets as bytes. */

import type { ApiClient } from "@quorate/client";
import { objectIn } from "@quorate/object";

/** The values by their keys; none if there is no such object. */
export async function namedData(
  api: ApiClient,
  namespace: string,
  kind: "configmaps" | "secrets",
  name: string,
): Promise<Map<string, Buffer>> {
  const found = await api
    .call("GET", `/api/v1/namespaces/${namespace}/${kind}/${name}`)
    .catch(() => undefined);
  const values = (field: string, encoding: BufferEncoding) =>
    Object.entries(objectIn(found, field)).map(
      ([key, value]) => [key, Buffer.from(String(value), encoding)] as const,
    );
  if (kind === "secrets") return new Map(values("data", "base64"));
  return new Map([...values("data", "utf8"), ...values("binaryData", "base64")]);
}
