/**
 * The server of the matrix, and what a request does to it, seen from outside the API server: UIDs in the
 * response, keys that changed in the store, requests that reached a pod or a kubelet.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { request as httpsRequest } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { AuthorizerList, SuperuserAuthorizer } from "@quorate/auth";
import { SystemClock, seededRandom } from "@quorate/base";
import { builtinSchema } from "@quorate/kinds";
import { LocalKv } from "@quorate/mvcc";
import { openObjectStores } from "@quorate/registry";
import { DEFAULT_KUBELET_SETTINGS } from "../../src/tunnel/kubelet-settings.ts";
import { ApiClient, type Json } from "../support/api-client.ts";
import { startTestServer, type TestServer } from "../support/test-server.ts";
import type { MatrixRequest } from "./requests.ts";
import { collectionOf, OTHER, OWN, RESOURCES, type Resource } from "./resources.ts";
import { type Effect, matrixAuthorizer } from "./users.ts";

type Identity = Omit<Effect, "did">;

const USER_HEADER = "x-matrix-user";
const ALL_KEYS = { key: Buffer.from("/"), rangeEnd: Buffer.from("0") };
const UID = /(past:)?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/g;
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const TOKENS: Json = {
  audiences: ["api"],
  options: {},
  issue: async () => ({ token: "issued-token", id: "1" }),
};

export class MatrixCluster {
  /** A revision at which every object had an annotation that it has since lost. */
  past = 0;
  #kv!: LocalKv;
  #started!: TestServer;
  #client!: ApiClient;
  readonly #backends: Server[] = [];
  /** Pod IPs are never dialled: each stands for a port on loopback. */
  readonly #podPorts = new Map<string, number>();
  readonly #byUid = new Map<string, Identity>();
  #stored = new Map<string, { value: Buffer; object: Json; revision: number }>();
  #reached: Effect[] = [];

  async start(): Promise<void> {
    const clock = new SystemClock();
    const schema = builtinSchema();
    this.#kv = await LocalKv.open({ clock });
    this.#started = await startTestServer({
      schema,
      stores: openObjectStores({ kv: this.#kv, schema, clock, random: seededRandom(1) }),
      authenticator: {
        authenticate: ({ headers }) => {
          const name = String(headers[USER_HEADER] ?? "admin");
          return { name, uid: "", groups: name === "admin" ? ["system:masters"] : [], extra: {} };
        },
      },
      authorizer: new AuthorizerList([new SuperuserAuthorizer(), matrixAuthorizer()]),
      tokens: TOKENS,
      kubelets: { ...DEFAULT_KUBELET_SETTINGS, isPlain: true },
      proxying: { reachesLoopback: true },
      connect: async (host) => connect(this.#podPorts.get(host) ?? this.#podPorts.get("none")!, "127.0.0.1"),
    });
    this.#client = new ApiClient(this.#started.server.url, this.#started.ca);
    this.#podPorts.set(
      "none",
      await this.#listen(() => ({ did: "proxy", kind: "", namespace: "", name: "" })),
    );
    await this.#populate();
    await this.#remember();
  }

  /** Binds the pods to nodes: they have logs and take exec from then on, and no more bindings. */
  async schedulePods(): Promise<void> {
    for (const { kind, namespace, name } of this.#byUid.values()) {
      if (kind !== "Pod") continue;
      const binding = { metadata: { name }, target: { name } };
      await this.#must("POST", `/api/v1/namespaces/${namespace}/bindings`, binding);
    }
    await this.#remember();
  }

  /** Sends the request, and undoes what it changed. */
  async effectsOf(user: string, request: MatrixRequest): Promise<{ status: number; effects: Effect[] }> {
    const { stores } = this.#started;
    const { revision } = stores;
    this.#reached = [];
    const { status, text } = await this.#send(user, request);
    if (text.includes("Upgrade request required")) await this.#upgrade(user, request);
    const effects = this.#reached;
    for (const [, past, uid] of text.matchAll(UID)) {
      const identity = this.#byUid.get(uid!);
      if (identity === undefined) continue;
      effects.push({ did: past ? "history" : "read", ...identity });
      if (text.includes("issued-token")) effects.push({ did: "token", ...identity });
    }
    if (stores.revision !== revision) effects.push(...(await this.#undo()));
    return { status, effects };
  }

  async close(): Promise<void> {
    this.#client.close();
    await this.#started.close();
    await this.#kv.close();
    for (const backend of this.#backends) backend.close();
  }

  async #populate(): Promise<void> {
    const paths: string[] = [];
    for (const resource of RESOURCES.filter(({ fields }) => fields)) {
      if (resource.apiVersion === "example.com/v1") await this.#define(resource);
      for (const namespace of resource.namespaced ? [OWN, OTHER] : [""]) {
        const collection = collectionOf(resource, namespace);
        if (resource.kind === "ServiceAccount")
          await this.#must("POST", collection, { metadata: { name: "default" } });
        for (const name of [OWN, OTHER]) {
          const { apiVersion, kind, fields } = resource;
          const { metadata } = await this.#must("POST", collection, {
            apiVersion,
            kind,
            metadata: { name },
            ...fields,
          });
          const path = `${collection}/${name}`;
          this.#byUid.set(metadata.uid, { kind, namespace, name });
          await this.#must("PATCH", path, { metadata: { annotations: { was: `past:${metadata.uid}` } } });
          await this.#connectBackend(path, { kind, namespace, name });
          paths.push(path);
        }
      }
    }
    this.past = this.#started.stores.revision;
    for (const path of paths) await this.#must("PATCH", path, { metadata: { annotations: { was: null } } });
  }

  async #define({ kind, plural, namespaced }: Resource): Promise<void> {
    const names = { plural, singular: kind.toLowerCase(), kind, listKind: `${kind}List` };
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
    const subresources = { status: {}, ...(namespaced && { scale }) };
    const versions = [{ name: "v1", served: true, storage: true, schema, subresources }];
    const spec = { group: "example.com", scope: namespaced ? "Namespaced" : "Cluster", names, versions };
    await this.#must("POST", DEFINITIONS, { metadata: { name: `${plural}.example.com` }, spec });
    const status = { acceptedNames: names, conditions: [{ type: "Established", status: "True" }] };
    await this.#must("PATCH", `${DEFINITIONS}/${plural}.example.com/status`, { status });
  }

  /** A node gets a kubelet, a pod a server, and a service the pod of its name. */
  async #connectBackend(path: string, identity: Identity): Promise<void> {
    const { kind, namespace, name } = identity;
    const ip = `10.1.${namespace.length}.${name.length}`;
    if (kind === "Node") {
      const Port = await this.#listen((url) => kubeletEffect(url) ?? { did: "proxy", ...identity });
      const addresses = [{ type: "InternalIP", address: "127.0.0.1" }];
      const status = { addresses, daemonEndpoints: { kubeletEndpoint: { Port } } };
      await this.#must("PATCH", `${path}/status`, { status });
    } else if (kind === "Pod") {
      this.#podPorts.set(ip, await this.#listen(() => ({ did: "proxy", ...identity })));
      await this.#must("PATCH", `${path}/status`, { status: { podIP: ip, podIPs: [{ ip }] } });
    } else if (kind === "Service") {
      await this.#must("POST", `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, {
        metadata: { name, labels: { "kubernetes.io/service-name": name } },
        addressType: "IPv4",
        ports: [{ name: "", port: 80 }],
        endpoints: [{ addresses: [ip], targetRef: { kind: "Pod", namespace, name } }],
      });
    }
  }

  async #listen(effectOf: (url: string) => Effect): Promise<number> {
    const server = createServer((request, response) => {
      this.#reached.push(effectOf(request.url!));
      request.resume().on("end", () => response.writeHead(request.headers.upgrade ? 400 : 200).end());
    });
    this.#backends.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  }

  async #must(method: "POST" | "PATCH", path: string, body: Json): Promise<Json> {
    const client = this.#client;
    const response = await (method === "POST" ? client.post(path, body) : client.patch(path, "merge", body));
    if (response.status >= 300) throw new Error(`${method} ${path}: ${response.text}`);
    return response.json;
  }

  async #remember(): Promise<void> {
    const { kvs } = await this.#kv.range(ALL_KEYS);
    this.#stored = new Map(
      kvs.map(({ key, value, modRevision: revision }) => [
        Buffer.from(key).toString(),
        { value: Buffer.from(value), object: JSON.parse(Buffer.from(value).toString()), revision },
      ]),
    );
  }

  async #undo(): Promise<Effect[]> {
    const effects: Effect[] = [];
    const now = new Map(
      (await this.#kv.range(ALL_KEYS)).kvs.map((one) => [Buffer.from(one.key).toString(), one]),
    );
    for (const [key, stored] of this.#stored) {
      const found = now.get(key);
      now.delete(key);
      if (found?.modRevision === stored.revision) continue;
      effects.push({ did: found ? "change" : "delete", ...identityOf(stored.object) });
      stored.revision = (await this.#kv.put({ key: Buffer.from(key), value: stored.value })).header.revision;
    }
    for (const { key, value } of now.values()) {
      effects.push({ did: "create", ...identityOf(JSON.parse(Buffer.from(value).toString())) });
      await this.#kv.deleteRange({ key });
    }
    await this.#started.stores.latest();
    return effects;
  }

  /** A watch is read until the server has sent what it has: its events precede the reply to a ping. */
  #send(user: string, request: MatrixRequest): Promise<{ status: number; text: string }> {
    const { method, url, isApply } = request;
    const body = ["POST", "PUT", "PATCH"].includes(method) ? this.#bodyOf(request) : undefined;
    const patchType = isApply ? "application/apply-patch+yaml" : "application/merge-patch+json";
    const headers = {
      [USER_HEADER]: user,
      ...request.headers,
      ...(method === "PATCH" && { "content-type": patchType }),
    };
    const target = isApply ? `${url}${url.includes("?") ? "&" : "?"}fieldManager=matrix&force=true` : url;
    const stream = this.#client.open(method, target, body, headers);
    const { session } = this.#client;
    const response = { status: 0, text: "" };
    stream.on("response", (head) => {
      response.status = Number(head[":status"]);
      if (head["content-length"] === undefined) session.ping(() => stream.close());
    });
    stream.on("data", (chunk) => {
      response.text += chunk;
    });
    return once(stream, "close").then(() => response);
  }

  /** exec, attach and portforward need HTTP/1.1. */
  async #upgrade(user: string, { method, url: path }: MatrixRequest): Promise<void> {
    const { server, ca } = this.#started;
    const headers = { [USER_HEADER]: user, connection: "Upgrade", upgrade: "SPDY/3.1" };
    const [response] = await once(httpsRequest(server.url, { method, path, headers, ca }).end(), "response");
    response.destroy();
  }

  #bodyOf({ resource, subresource, method, body: named }: MatrixRequest): Json {
    const metadata = { ...named, annotations: { changed: "yes" } };
    if (subresource === "binding" || resource.kind === "Binding") return { metadata, target: { name: OWN } };
    if (subresource === "eviction" || subresource === "token") return { metadata };
    if (subresource === "scale")
      return { apiVersion: "autoscaling/v1", kind: "Scale", metadata, spec: { replicas: 7 } };
    const { apiVersion, kind, fields } = resource;
    const stored = [...this.#stored.values()].find(({ object }) => {
      const { kind: its, namespace, name } = identityOf(object);
      return its === kind && name === named.name && (!resource.namespaced || namespace === named.namespace);
    });
    if (method !== "PUT" || stored === undefined)
      return { apiVersion, kind, metadata, ...(method !== "PATCH" && fields) };
    return { ...stored.object, metadata: { ...metadata, resourceVersion: String(stored.revision) } };
  }
}

function identityOf({ kind, metadata: { namespace = "", name } }: Json): Identity {
  return { kind, namespace, name };
}

function kubeletEffect(url: string): Effect | undefined {
  const [, action, namespace = "", name = ""] = url.split(/[/?]/);
  const did = action === "containerLogs" ? "log" : "exec";
  const isForPod = ["containerLogs", "exec", "attach", "portForward"].includes(action!);
  return isForPod ? { did, kind: "Pod", namespace, name } : undefined;
}
