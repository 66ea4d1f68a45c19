/**
 * An API server of somebody else's: TLS, discovery, OpenAPI, and resources that tell who has asked for
 * them.
 */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import type { KeyPair } from "./certificates.ts";

export const GROUP = "toys.example.com";
const MODEL = "com.example.toys.v1.Toy";
const META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
const ROOT = `/apis/${GROUP}/v1`;
const RESOURCES = [
  { name: "toys", singularName: "toy", namespaced: true, kind: "Toy", verbs: ["get", "list", "watch"] },
  { name: "toys/status", singularName: "", namespaced: true, kind: "Toy", verbs: ["get"] },
  { name: "boxes", singularName: "box", namespaced: true, kind: "Box", verbs: ["list", "delete"] },
];
const SPEC = {
  swagger: "2.0",
  paths: {
    [`${ROOT}/toys`]: { get: { responses: { 200: { schema: { $ref: `#/definitions/${MODEL}` } } } } },
    "/version/": {},
  },
  definitions: {
    [MODEL]: { properties: { metadata: { $ref: `#/definitions/${META}` } } },
    // Another release's, that differs from ours.
    [META]: { type: "object", description: "another text" },
    "com.example.unused": {},
  },
};

export interface ExtensionServer {
  readonly port: number;
  /** Every request since the start. */
  readonly seen: readonly IncomingMessage[];
  /** Whether it knows of the aggregated form of discovery. */
  isModern: boolean;
  /** Resolves when the next request has arrived, with a function that responds to it. */
  holdNext(): Promise<() => void>;
  close(): void;
}

export async function startExtensionServer({ cert, key }: KeyPair): Promise<ExtensionServer> {
  const seen: IncomingMessage[] = [];
  const state = { isModern: true };
  const boxes = { default: new Set(["one", "two?"]), unrouted: new Set(["one"]) };
  let hold: ((respond: () => void) => void) | undefined;
  const serve = (request: IncomingMessage, response: ServerResponse): void => {
    seen.push(request);
    const namespace = request.url!.includes("/unrouted/") ? "unrouted" : "default";
    if (request.url!.includes("/boxes")) answerBoxes(request, response, boxes[namespace]);
    else if (hold) hold(() => answer(request, response, state.isModern));
    else answer(request, response, state.isModern);
    hold = undefined;
  };
  const server = createSecureServer({ cert, key, allowHTTP1: true }, serve as never).listen(0, "127.0.0.1");
  server.on("upgrade", (_request, socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
    socket.end("switched");
  });
  await once(server, "listening");
  const sockets = new Set<{ destroy(): void }>();
  server.on("secureConnection", (socket) => sockets.add(socket));
  return {
    port: (server.address() as AddressInfo).port,
    seen,
    get isModern() {
      return state.isModern;
    },
    set isModern(isModern) {
      state.isModern = isModern;
    },
    holdNext: () =>
      new Promise((resolve) => {
        hold = resolve;
      }),
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** They can only be deleted one by one. */
function answerBoxes(
  { url = "", method }: IncomingMessage,
  response: ServerResponse,
  boxes: Set<string>,
): void {
  const name = /\/boxes\/([^?]+)/.exec(url)?.[1];
  const isRefused = method === "DELETE" && name === undefined;
  // As a server whose router has no entry for it, where `k8s.io/apiserver` says 405.
  const refusal = url.includes("/namespaces/unrouted/") ? 404 : 405;
  if (method === "DELETE") boxes.delete(decodeURIComponent(name ?? ""));
  response.writeHead(isRefused ? refusal : 200, { "content-type": "application/json" });
  response.end(JSON.stringify({ items: [...boxes].map((box) => ({ metadata: { name: box } })) }));
}

function answer({ url = "", headers }: IncomingMessage, response: ServerResponse, isModern: boolean): void {
  const send = (body: unknown, type = "application/json"): void => {
    response.writeHead(200, { "content-type": type });
    response.end(JSON.stringify(body));
  };
  if (url === "/apis" && isModern) {
    const [toys, status] = RESOURCES;
    const resource = {
      resource: toys!.name,
      responseKind: { group: GROUP, version: "v1", kind: "Toy" },
      scope: "Namespaced",
      verbs: toys!.verbs,
      subresources: [{ subresource: "status", verbs: status!.verbs }],
    };
    const versions = [{ version: "v1", resources: [resource] }];
    const items = [{ metadata: { name: GROUP }, versions }];
    const list = { kind: "APIGroupDiscoveryList", apiVersion: "apidiscovery.k8s.io/v2", items };
    send(list, "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList");
  } else if (url === ROOT) {
    send({ kind: "APIResourceList", groupVersion: `${GROUP}/v1`, resources: RESOURCES });
  } else if (url === "/openapi/v2") send(SPEC);
  else if (url === "/openapi/v3") {
    const path = `apis/${GROUP}/v1`;
    send({ paths: { [path]: { serverRelativeURL: `/openapi/v3/${path}?hash=1` }, version: {} } });
  } else if (url.startsWith("/openapi/v3/")) send({ openapi: "3.0.0", asked: url });
  else if (url.includes("watch=")) {
    response.writeHead(200, { "content-type": "application/json" });
    response.write('{"type":"ADDED","object":{}}\n');
  } else if (url.endsWith("/elsewhere")) response.writeHead(307, { location: "https://elsewhere/" }).end();
  else if (url.startsWith(`${ROOT}/`) && !url.endsWith("/withdrawn")) send({ url, headers });
  else response.writeHead(404).end();
}
