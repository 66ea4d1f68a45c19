/**
 * Sends a no-op write for every object. The server then rewrites only those whose stored encryption is stale.
 * That is idempotent and cheap for finished objects, so an interrupted run is simply repeated.
 *
 * Bound: one page of names at a time.
 */
import { hasCode } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { numberIn, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { StoredResource } from "./stored-resources.ts";

/** How far the rewriting of one resource is. */
export interface RewriteProgress {
  readonly resource: string;
  readonly seen: number;
  /** As far as the server reports it. */
  readonly total: number;
  /** Rewritten, by this run or by another client meanwhile. */
  readonly written: number;
}

/** What became of one resource. */
export interface RewriteResult extends RewriteProgress {
  readonly failed: readonly { readonly object: string; readonly why: string }[];
}

/** How it is done. */
export interface RewriteOptions {
  readonly client: ApiClient;
  readonly signal: AbortSignal;
  /** Requests at a time. */
  readonly atOnce: number;
  readonly progress: (progress: RewriteProgress) => void;
}

interface Name {
  readonly namespace: string;
  readonly name: string;
  readonly resourceVersion: string;
}

const PAGE_OBJECTS = 500;
/** Bound: failures that are reported. */
const FAILURES_MAX = 100;
const NAMES_ONLY = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
const NAME_ONLY = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";

/** Rejects where the server is unreachable; objects that it fails to write are in the result. */
export async function rewriteObjects(
  resource: StoredResource,
  options: RewriteOptions,
): Promise<RewriteResult> {
  const failed: { object: string; why: string }[] = [];
  let [seen, total, written] = [0, 0, 0];
  const tell = () => options.progress({ resource: resource.name, seen, total, written });
  const rewrite = async (name: Name): Promise<void> => {
    const outcome = await rewriteOne(resource, name, options);
    seen++;
    if (outcome === "written") written++;
    else if (outcome !== "current" && failed.length < FAILURES_MAX) {
      failed.push({
        object: name.namespace === "" ? name.name : `${name.namespace}/${name.name}`,
        ...outcome,
      });
    }
    tell();
  };
  for await (const { names, remaining } of pagesOf(resource, options)) {
    total = seen + names.length + remaining;
    const left = names.values();
    const work = async (): Promise<void> => {
      for (const name of left) await rewrite(name);
    };
    await Promise.all(Array.from({ length: options.atOnce }, work));
  }
  return { resource: resource.name, seen, total: seen, written, failed };
}

async function* pagesOf(
  { root, resource }: StoredResource,
  { client, signal }: RewriteOptions,
): AsyncGenerator<{ readonly names: readonly Name[]; readonly remaining: number }> {
  let token = "";
  do {
    const query = new URLSearchParams({ limit: String(PAGE_OBJECTS), ...(token && { continue: token }) });
    const path = `${root}/${resource}?${query}`;
    const page = await client.get(path, signal, NAMES_ONLY).catch((error: unknown) => {
      // After an expired continue token, the list continues at the current revision.
      const next =
        hasCode(error, "API_REFUSED") && error.details["status"] === 410 && error.details["continue"];
      if (typeof next !== "string" || next === token) throw error;
      return { metadata: { continue: next } };
    });
    const metadata = objectIn(page, "metadata");
    token = stringIn(metadata, "continue");
    yield {
      names: objectsIn(page, "items").map((item) => nameOf(objectIn(item, "metadata"))),
      remaining: numberIn(metadata, "remainingItemCount"),
    };
  } while (token !== "");
}

function nameOf(metadata: unknown): Name {
  return {
    namespace: stringIn(metadata, "namespace"),
    name: stringIn(metadata, "name"),
    resourceVersion: stringIn(metadata, "resourceVersion"),
  };
}

async function rewriteOne(
  { root, resource }: StoredResource,
  { namespace, name, resourceVersion }: Name,
  { client, signal }: RewriteOptions,
): Promise<"written" | "current" | { readonly why: string }> {
  const folder = namespace === "" ? root : `${root}/namespaces/${encodeURIComponent(namespace)}`;
  const { status, body } = await client.request(
    {
      method: "PATCH",
      path: `${folder}/${resource}/${encodeURIComponent(name)}`,
      headers: { accept: NAME_ONLY },
      contentType: "application/merge-patch+json",
      body: "{}",
    },
    signal,
  );
  // An object that was deleted meanwhile needs no rewrite.
  if (status === 404) return "current";
  if (status !== 200) return { why: stringIn(body, "message") || `code ${status}` };
  const isCurrent = stringIn(objectIn(body, "metadata"), "resourceVersion") === resourceVersion;
  return isCurrent ? "current" : "written";
}
