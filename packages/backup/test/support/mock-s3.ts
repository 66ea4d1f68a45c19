/** A small S3 on loopback, after the API reference: paging, multipart uploads, ranges and error documents. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

/** Responds instead of the mock if it returns true. */
export type Fault = (request: IncomingMessage, response: ServerResponse) => boolean;

const PAGE_KEYS = 3;
const PART_BYTES_MIN = 5 * 2 ** 20;

const xml = (name: string, ...content: unknown[]) => `<${name}>${content.join("")}</${name}>`;

export function sendError(response: ServerResponse, status: number, code: string): true {
  response.writeHead(status).end(xml("Error", xml("Code", code), xml("Message", "as the mock says")));
  return true;
}

export class MockS3 {
  readonly objects = new Map<string, Buffer>();
  readonly uploads = new Map<string, { key: string; parts: Buffer[] }>();
  fault: Fault | undefined;
  #uploadCount = 0;
  readonly #server = createServer(async (request, response) => {
    const body = await buffer(request);
    if (!this.fault?.(request, response)) this.#serve(request, response, body);
  });

  /** Resolves with its endpoint. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  #serve({ method, url, headers }: IncomingMessage, response: ServerResponse, body: Buffer): unknown {
    const { pathname, searchParams: query } = new URL(url!, "http://mock");
    const key = decodeURIComponent(pathname).split("/").slice(2).join("/");
    const id = query.get("uploadId");
    if (query.has("list-type")) return response.end(this.#list(query));
    if (query.has("uploads") && method === "GET") {
      const begun = xml("Initiated", new Date(0).toISOString());
      const all = [...this.uploads].map(([id, { key }]) =>
        xml("Upload", xml("Key", key), xml("UploadId", id), begun),
      );
      return response.end(xml("ListMultipartUploadsResult", ...all));
    }
    if (query.has("uploads")) {
      this.uploads.set(String(++this.#uploadCount), { key, parts: [] });
      return response.end(xml("InitiateMultipartUploadResult", xml("UploadId", this.#uploadCount)));
    }
    if (id !== null) {
      const { parts } = this.uploads.get(id)!;
      if (method === "PUT") {
        parts[Number(query.get("partNumber")) - 1] = body;
        return response.setHeader("ETag", `"part-${query.get("partNumber")}"`).end();
      }
      this.uploads.delete(id);
      if (method === "DELETE") return response.writeHead(204).end();
      if (parts.slice(0, -1).some(({ length }) => length < PART_BYTES_MIN))
        return sendError(response, 400, "EntityTooSmall");
      if (!parts.every((_, at) => body.includes(`part-${at + 1}`)))
        return sendError(response, 400, "InvalidPart");
      this.objects.set(key, Buffer.concat(parts));
      return response.end(xml("CompleteMultipartUploadResult", xml("Key", key)));
    }
    if (method === "PUT") this.objects.set(key, body);
    if (method === "DELETE") this.objects.delete(key);
    if (method !== "GET") return response.end();
    const object = this.objects.get(key);
    if (!object) return sendError(response, 404, "NoSuchKey");
    const start = Number(/\d+/.exec(headers.range ?? "0"));
    return response.writeHead(start > 0 ? 206 : 200).end(object.subarray(start));
  }

  #list(query: URLSearchParams): string {
    const prefix = query.get("prefix") ?? "";
    const after = query.get("continuation-token") ?? query.get("start-after") ?? "";
    const entries = [...this.objects.keys()]
      .filter((key) => key.startsWith(prefix))
      .map((key) => prefix + /^[^/]*\/?/.exec(key.slice(prefix.length)));
    const rest = [...new Set(entries)].filter((key) => key > after).sort();
    const page = rest.slice(0, PAGE_KEYS);
    const items = page.map((key) =>
      key.endsWith("/")
        ? xml("CommonPrefixes", xml("Prefix", key))
        : xml("Contents", xml("Key", key), xml("Size", this.objects.get(key)!.length)),
    );
    const more = rest.length > PAGE_KEYS ? xml("NextContinuationToken", page.at(-1)) : "";
    return xml("ListBucketResult", xml("IsTruncated", more !== ""), more, ...items);
  }
}
