/**
 * Node's `http`, for files that a server loads at its start. An import would read all of its exports, and so
 * load the client after `WebSocket`: 14 MB and a tenth of a start.
 */
import type * as http from "node:http";
import { createRequire } from "node:module";

/** The module. */
export const nodeHttp: typeof http = createRequire(import.meta.url)("node:http");
