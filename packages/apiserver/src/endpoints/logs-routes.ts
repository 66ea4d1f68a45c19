/** `/logs` (`--enable-logs-handler`): lists and sends the files of one directory. */
import { open, readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Exchange } from "../exchange.ts";
import { PLAIN_TEXT, sendPageNotFound } from "../response/page-not-found.ts";
import { sendChunks } from "../response/send-chunks.ts";
import type { RouteContext, Routes } from "./fixed-routes.ts";
import { setResponse } from "./host-routes.ts";

const CHUNK_BYTES = 64 * 1024;

/** Adds the routes. */
export function addLogs(router: Routes, directory: string): void {
  for (const route of ["/logs", "/logs/{*name}"]) {
    router.get(route, async (ctx) => {
      try {
        await serve(ctx, directory);
      } catch (error) {
        const { code, syscall } = error as NodeJS.ErrnoException;
        if (syscall === undefined || ctx.state.exchange.hasResponded) throw error;
        if (code === "EACCES") setResponse(ctx, { status: 403, type: PLAIN_TEXT, body: "403 Forbidden\n" });
        else sendPageNotFound(ctx.state.exchange);
      }
    });
  }
}

async function serve(ctx: RouteContext, directory: string): Promise<void> {
  const { exchange } = ctx.state;
  const { path } = exchange;
  // Safety: the path is decoded, and must not lead out of the directory.
  if (path.includes("\0") || path.split(/[/\\]/).includes("..")) {
    return setResponse(ctx, { status: 400, type: PLAIN_TEXT, body: "invalid URL path\n" });
  }
  const file = join(directory, path.slice("/logs".length));
  const found = await stat(file);
  if (found.isFile()) return sendFile(exchange, file, found.size);
  if (!found.isDirectory()) return sendPageNotFound(exchange);
  if (!path.endsWith("/"))
    return exchange.respondEmpty(301, { location: `${encodeURIComponent(basename(path))}/` });
  setResponse(ctx, { type: "text/html; charset=utf-8", body: await listing(file) });
}

async function listing(directory: string): Promise<string> {
  const entries = await readdir(directory, { withFileTypes: true });
  const links = entries.map((entry) => {
    const slash = entry.isDirectory() ? "/" : "";
    const shown = entry.name.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
    return `<a href="${encodeURIComponent(entry.name)}${slash}">${shown}${slash}</a>\n`;
  });
  return `<!doctype html>\n<pre>\n${links.sort().join("")}</pre>\n`;
}

/** Sends the first `size` bytes: a log may grow meanwhile. Every file is text to a browser. */
async function sendFile(exchange: Exchange, file: string, size: number): Promise<void> {
  const handle = await open(file);
  function* chunks(): Generator<Promise<Buffer>> {
    for (let position = 0; position < size; position += CHUNK_BYTES) {
      const buffer = Buffer.alloc(Math.min(CHUNK_BYTES, size - position));
      yield handle.read({ buffer, position }).then(({ bytesRead }) => buffer.subarray(0, bytesRead));
    }
  }
  try {
    exchange.addHeaders({ "x-content-type-options": "nosniff" });
    await sendChunks(exchange, 200, { contentType: PLAIN_TEXT, chunks: chunks(), gzip: false });
  } finally {
    await handle.close();
  }
}
