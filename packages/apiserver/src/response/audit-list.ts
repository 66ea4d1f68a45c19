/**
 * Puts a list into its audit event, in the form in which it is sent: a Table or a PartialObjectMetadataList
 * of Secrets has none of their data. Decoded at once, a large one would stall the server or fill its heap.
 */
import type { AuditRecord } from "@quorate/audit";
import { type JsonObject, type KubernetesObject, parseJson } from "@quorate/object";
import { type ListResult, type StoredObject, timeSliced } from "@quorate/registry";
import { listMetadata, objectListMetadata } from "./list-chunks.ts";
import type { MediaType } from "./media-type.ts";
import { partialJson, type ResourceCodec } from "./resource-codec.ts";
import { type TableOptions, tableRow } from "./table-chunks.ts";

/** How the list is sent. */
export interface ListForm {
  readonly codec: ResourceCodec;
  readonly media: MediaType;
  /** Present for a Table. */
  readonly table: TableOptions | undefined;
}

/** Other requests run between its objects. */
export function auditList(audit: AuditRecord, result: ListResult, form: ListForm): Promise<void> {
  const { codec, media, table } = form;
  const list = (
    media.form === ""
      ? {
          kind: codec.listKind.kind,
          apiVersion: codec.apiVersion,
          metadata: objectListMetadata(codec, result),
        }
      : { kind: media.form, apiVersion: `meta.k8s.io/${media.metaVersion}`, metadata: listMetadata(result) }
  ) as KubernetesObject;
  const columns = table && { columnDefinitions: codec.kind.printer.columns };
  const isWhole = media.form === "" || table?.include === "Object";
  const bytes = isWhole ? result.items.reduce((sum, item) => sum + item.bytes, 0) : 0;
  return audit.respondedWithList({ ...list, ...columns }, decoded(result, form), bytes);
}

async function* decoded({ items }: ListResult, form: ListForm): AsyncGenerator<object> {
  for await (const item of timeSliced(items)) yield itemOf(item, form);
}

function itemOf(item: StoredObject, { codec, media, table }: ListForm): object {
  if (table) return tableRow(codec, item, table);
  if (media.form === "") return codec.decode(item);
  return parseJson(partialJson(item.peekMetadataJson(), media.metaVersion).toString()) as JsonObject;
}
