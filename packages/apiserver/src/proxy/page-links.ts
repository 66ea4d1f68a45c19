/**
 * Rewrites the links in a backend's HTML and redirects so that they lead back through the proxy. Only links
 * that would leave the proxy are changed; everything else stays byte for byte.
 *
 *     prefix /api/v1/namespaces/a/pods/b/proxy
 *     <a href="/about">   ->  <a href="/api/v1/namespaces/a/pods/b/proxy/about">
 *     <a href="about">    stays
 */
import { pipeline, type Readable, Transform } from "node:stream";
import { createGunzip } from "node:zlib";
import { guardStream, lookupTable } from "@quorate/base";
import type { BackendResponse } from "./backend.ts";

/** The origin of a page. */
export interface PageSource {
  /** The prefix that the client's path has before the backend's. */
  readonly prefix: string;
  /** `host:port` of the server, and what the client called it: links to both are links to the server. */
  readonly hosts: readonly (string | undefined)[];
}

/** Attributes that hold a URL (HTML 4 and the living standard), by element. */
const URL_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = lookupTable({
  a: ["href"],
  applet: ["codebase"],
  area: ["href"],
  audio: ["src"],
  base: ["href"],
  blockquote: ["cite"],
  body: ["background"],
  button: ["formaction"],
  command: ["icon"],
  del: ["cite"],
  embed: ["src"],
  form: ["action"],
  frame: ["longdesc", "src"],
  head: ["profile"],
  html: ["manifest"],
  iframe: ["longdesc", "src"],
  img: ["longdesc", "src", "usemap"],
  input: ["src", "usemap", "formaction"],
  ins: ["cite"],
  link: ["href"],
  object: ["classid", "codebase", "data", "usemap"],
  q: ["cite"],
  script: ["src"],
  source: ["src"],
  video: ["poster", "src"],
});
/** The offsets of a token in the page; tags also have those of their attributes. */
interface Place {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly attrs?: Readonly<Record<string, Place>>;
}

/** Bound: of the tokens that are joined for one write. */
const PIECE_BYTES = 64 * 1024;
const LINK = /^(?:[a-z][a-z\d+.-]*:)?(?:\/\/([^/?#]*))?([^?#]*)(.*)$/is;

/** Where a link leads through the proxy; the link itself where it does so already, or leads elsewhere. */
export function proxiedLink(link: string, { prefix, hosts }: PageSource): string {
  const [, host, path = "", rest = ""] = LINK.exec(link.trim()) ?? [];
  if (!path.startsWith("/") || (host !== undefined && !hosts.includes(host))) return link;
  return `${path}/`.startsWith(`${prefix}/`) ? `${path}${rest}` : `${prefix}${path}${rest}`;
}

/** The response with its links changed. Pages in an encoding other than gzip are left alone. */
export async function rewriteLinks(response: BackendResponse, source: PageSource): Promise<BackendResponse> {
  const { location, "content-type": type = "", "content-encoding": encoding = "" } = response.headers;
  if (location !== undefined) {
    return { ...response, headers: { ...response.headers, location: proxiedLink(location, source) } };
  }
  const isPage = /^\s*text\/html\s*(;|$)/i.test(type);
  if (!isPage || (encoding !== "" && encoding !== "gzip")) return response;
  const { "content-length": _length, "content-encoding": _encoding, ...headers } = response.headers;
  return { ...response, headers, body: await rewritten(response.body, encoding === "gzip", source) };
}

async function rewritten(body: Readable, isZipped: boolean, source: PageSource): Promise<Readable> {
  const { RewritingStream } = await import("parse5-html-rewriting-stream");
  const rewriter = guardStream(new RewritingStream());
  rewriter.on("startTag", ({ tagName, attrs, sourceCodeLocation }, raw) => {
    const whole: Place = sourceCodeLocation!;
    const names = URL_ATTRIBUTES[tagName];
    let tag = raw;
    // From the last to the first, so that the earlier offsets stay valid.
    for (const { name, value } of names === undefined ? [] : attrs.toReversed()) {
      const link = names!.includes(name) ? proxiedLink(value, source) : value;
      const place = whole.attrs?.[name];
      if (link === value || place === undefined) continue;
      const begin = place.startOffset - whole.startOffset;
      const end = place.endOffset - whole.startOffset;
      tag = `${tag.slice(0, begin)}${name}="${escaped(link)}"${tag.slice(end)}`;
    }
    rewriter.emitRaw(tag);
  });
  // One character per byte: whatever the page's charset, only its ASCII is inspected.
  const toText = new Transform({
    readableObjectMode: true,
    transform: (bytes: Buffer, _encoding, done) => done(null, bytes.toString("latin1")),
  });
  const toBytes = joinTokens();
  // An error surfaces in the last stream.
  const ended = (): void => {};
  if (isZipped) pipeline(body, createGunzip(), toText, rewriter, toBytes, ended);
  else pipeline(body, toText, rewriter, toBytes, ended);
  return toBytes;
}

/** The rewriter emits each token on its own; those of one piece of the page become one write. */
function joinTokens(): Transform {
  let held = "";
  const flush = (): void => {
    const bytes = Buffer.from(held, "latin1");
    held = "";
    if (bytes.length > 0) joined.push(bytes);
  };
  const joined: Transform = new Transform({
    decodeStrings: false,
    transform(text: string, _encoding, done) {
      if (held === "") process.nextTick(flush);
      held += text;
      if (held.length >= PIECE_BYTES) flush();
      done();
    },
    flush(done) {
      flush();
      done();
    },
  });
  return joined;
}

function escaped(link: string): string {
  return link
    .replaceAll("&", "&amp;")
    .replaceAll('"', "&quot;")
    .replace(/[\u0080-\uffff]/g, (one) => `&#${one.codePointAt(0)};`);
}
