/** Parses the options of a container log request. */
import type { LogReading } from "../containers/container-log.ts";

function count(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  return text !== null && /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

/** The query of `/containerLogs/...`. */
export function readLogRequest(query: URLSearchParams): LogReading {
  const sinceSeconds = count(query, "sinceSeconds");
  const since = Date.parse(query.get("sinceTime") ?? "");
  return {
    follow: query.get("follow") === "true",
    timestamps: query.get("timestamps") === "true",
    tailLines: count(query, "tailLines"),
    limitBytes: count(query, "limitBytes"),
    sinceMs:
      sinceSeconds !== undefined ? Date.now() - sinceSeconds * 1000 : Number.isNaN(since) ? undefined : since,
  };
}
