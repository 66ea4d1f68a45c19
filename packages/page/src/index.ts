/** The static files of the live page. Each is listed here, so that no other file can be requested. */
import { readFile } from "node:fs/promises";

/** One file, and what it is. */
export interface PageFile {
  /** Below the page's own path; "" is the page itself. */
  readonly name: string;
  readonly type: string;
  read(): Promise<Buffer>;
}

const HTML = "text/html; charset=utf-8";
const CSS = "text/css; charset=utf-8";
const SCRIPT = "text/javascript; charset=utf-8";

function file(name: string, type: string, place: URL): PageFile {
  return { name, type, read: () => readFile(place) };
}

/** All of them. */
export const PAGE_FILES: readonly PageFile[] = [
  file("", HTML, new URL("../assets/page.html", import.meta.url)),
  file("page.css", CSS, new URL("../assets/page.css", import.meta.url)),
  file("page.js", SCRIPT, new URL("../assets/page.js", import.meta.url)),
  file("page-api.js", SCRIPT, new URL("../assets/page-api.js", import.meta.url)),
  file("page-clients.js", SCRIPT, new URL("../assets/page-clients.js", import.meta.url)),
  file("page-diff.js", SCRIPT, new URL("../assets/page-diff.js", import.meta.url)),
  file("page-dom.js", SCRIPT, new URL("../assets/page-dom.js", import.meta.url)),
  file("page-events.js", SCRIPT, new URL("../assets/page-events.js", import.meta.url)),
  file("page-flow.js", SCRIPT, new URL("../assets/page-flow.js", import.meta.url)),
  file("page-health.js", SCRIPT, new URL("../assets/page-health.js", import.meta.url)),
  file("page-history.js", SCRIPT, new URL("../assets/page-history.js", import.meta.url)),
  file("page-logs.js", SCRIPT, new URL("../assets/page-logs.js", import.meta.url)),
  file("page-mask.js", SCRIPT, new URL("../assets/page-mask.js", import.meta.url)),
  file("page-namespaces.js", SCRIPT, new URL("../assets/page-namespaces.js", import.meta.url)),
  file("page-object.js", SCRIPT, new URL("../assets/page-object.js", import.meta.url)),
  file("page-objects.js", SCRIPT, new URL("../assets/page-objects.js", import.meta.url)),
  file("page-overview.js", SCRIPT, new URL("../assets/page-overview.js", import.meta.url)),
  file("page-problems.js", SCRIPT, new URL("../assets/page-problems.js", import.meta.url)),
  file("page-resources.js", SCRIPT, new URL("../assets/page-resources.js", import.meta.url)),
  file("page-route.js", SCRIPT, new URL("../assets/page-route.js", import.meta.url)),
  file("page-table.js", SCRIPT, new URL("../assets/page-table.js", import.meta.url)),
];
