/** `--debug-socket-path`: the debug paths over HTTP on a Unix socket, without authentication. */
import { once } from "node:events";
import { chmod, lstat, rm } from "node:fs/promises";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { CodedError, messageOf } from "@quorate/base";
import { type SetVerbosity, serveDebugPath } from "./debug-paths.ts";

/** Bound: the only body is a number. */
const BODY_CHARACTERS_MAX = 64;

async function bodyOf(request: IncomingMessage): Promise<string> {
  let body = "";
  for await (const piece of request) body = (body + String(piece)).slice(0, BODY_CHARACTERS_MAX);
  return body;
}

async function serve(request: IncomingMessage, response: ServerResponse, set?: SetVerbosity): Promise<void> {
  const { pathname: path, searchParams } = new URL(request.url ?? "/", "http://localhost");
  const gone = new AbortController();
  response.once("close", () => gone.abort());
  const seconds = searchParams.get("seconds") ?? "";
  const { method = "GET" } = request;
  const asked = { method, path, seconds, readBody: () => bodyOf(request), signal: gone.signal };
  const { status = 200, type, body, headers } = await serveDebugPath(asked, set);
  response.writeHead(status, { ...headers, "content-type": type }).end(body);
}

/** Only this process's user may open the socket. Rejects with BAD_FLAGS if it can't be created. */
export async function openDebugSocket(path: string, setVerbosity?: SetVerbosity): Promise<{ close(): void }> {
  const server = createServer((request, response) => {
    serve(request, response, setVerbosity).catch(() => response.destroy());
  });
  try {
    // A killed process leaves its socket behind. Any other file stays.
    if ((await lstat(path).catch(() => undefined))?.isSocket()) await rm(path);
    await once(server.listen(path), "listening");
    if (process.platform !== "win32") await chmod(path, 0o600);
  } catch (error) {
    server.close();
    throw new CodedError("BAD_FLAGS", `--debug-socket-path ${path} can't be opened: ${messageOf(error)}`);
  }
  return { close: () => server.close().closeAllConnections() };
}
