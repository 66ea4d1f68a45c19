/** Puts a list into its audit event. Decoded at once, a large one would stall the server or fill its heap. */
import type { AuditRecord } from "@quorate/audit";
import type { KubernetesObject } from "@quorate/object";
import { type ListResult, timeSliced } from "@quorate/registry";
import { listMetadata } from "./list-chunks.ts";
import type { ResourceCodec } from "./resource-codec.ts";

/** Other requests run between its objects. */
export function auditList(audit: AuditRecord, result: ListResult, codec: ResourceCodec): Promise<void> {
  const metadata = listMetadata(result) as KubernetesObject["metadata"];
  const list = { kind: codec.listKind.kind, apiVersion: codec.apiVersion, metadata };
  const bytes = result.items.reduce((sum, item) => sum + item.bytes, 0);
  return audit.respondedWithList(list, decoded(result, codec), bytes);
}

async function* decoded({ items }: ListResult, codec: ResourceCodec): AsyncGenerator<KubernetesObject> {
  for await (const item of timeSliced(items)) yield codec.decode(item);
}
