/**
 * Resolves a webhook's `clientConfig`: a URL, or a service whose certificate is verified against its DNS
 * name. Clients are cached, so that calls share connections.
 */

import { BoundedCache, CodedError, messageOf } from "@quorate/base";
import { numberIn, objectIn, objectJson, objectsIn, stringIn } from "@quorate/object";
import type { ObjectLookup, StoredObject } from "@quorate/registry";
import type { Connect } from "./http/http-proxy.ts";
import { WebhookClient, type WebhookEndpoint } from "./webhook-client.ts";
import type { WebhookCredentials } from "./webhook-credentials.ts";

/** Bound: cached connection pools; the oldest is closed, once its calls have ended. */
const SERVERS_MAX = 256;
const HTTPS_PORT = 443;

/** An address to connect to. */
export interface WebhookAddress {
  readonly host: string;
  readonly port: number;
}

/** Resolves a service to an endpoint, on every call; rejects with the reason if there is none. */
type FindEndpoint = (service: {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}) => Promise<WebhookAddress>;

/** How webhooks behind services are reached. Those with a URL are always called directly. */
export interface ServiceRoute {
  /** For networks in which cluster IPs are not routable; absent: the cluster IP is used. */
  readonly findEndpoint?: FindEndpoint;
  /** Where the cluster's network is behind a proxy. */
  readonly connect?: Connect;
}

/** The routing and the credentials of webhooks. */
export interface ConfiguredWebhooksOptions extends ServiceRoute {
  /** The credentials for each server. */
  readonly credentials?: WebhookCredentials | undefined;
}

/** The cached client of a configuration, and what it was created for. */
interface CachedClient {
  readonly client: WebhookClient;
  readonly service: StoredObject | undefined;
  readonly url: string;
}

/** Returns the client of a `clientConfig`. */
export class ConfiguredWebhooks {
  readonly #services: Pick<ObjectLookup, "find">;
  readonly #options: ConfiguredWebhooksOptions;
  readonly #servers = new BoundedCache<string, WebhookClient>(SERVERS_MAX, (server) => server.retire());
  readonly #cached = new WeakMap<object, CachedClient>();

  constructor(services: Pick<ObjectLookup, "find">, options: ConfiguredWebhooksOptions = {}) {
    this.#services = services;
    this.#options = options;
  }

  /**
   * Rejects with CodedError `WEBHOOK_FAILED` if the service can't be resolved. `query` is what the caller
   * adds to the URL; it appears in the message.
   */
  async clientOf(clientConfig: unknown, query = ""): Promise<WebhookClient> {
    const config = Object(clientConfig) as object;
    const last = this.#cached.get(config);
    const known = last?.client.isClosed ? undefined : last;
    const url = stringIn(clientConfig, "url");
    if (url !== "") {
      if (!URL.canParse(url))
        throw new CodedError("WEBHOOK_FAILED", `Post "${url}${query}": invalid address`);
      return known?.client ?? this.#create(config, { url });
    }
    const reference = objectIn(clientConfig, "service");
    const { findEndpoint } = this.#options;
    if (findEndpoint !== undefined) {
      const target = await endpointTarget(findEndpoint, reference, query);
      return known?.url === target.url ? known.client : this.#create(config, target);
    }
    const service = await this.#services.find(
      ...(["", "services", stringIn(reference, "namespace"), stringIn(reference, "name")] as const),
    );
    if (known !== undefined && known.service === service) return known.client;
    return this.#create(config, serviceTarget(reference, service, query), service);
  }

  /** Ends all connections. */
  close(): void {
    for (const client of this.#servers.values()) client.close();
    this.#servers.clear();
  }

  #create(config: object, target: WebhookEndpoint, service?: StoredObject): WebhookClient {
    const ca = Buffer.from(stringIn(config, "caBundle"), "base64").toString("utf8").trim();
    const { host } = new URL(target.url);
    const shown = target.knownAs ?? (/:\d+$/.test(host) ? host : `${host}:${HTTPS_PORT}`);
    const endpoint = { ...target, ...(ca && { ca }), ...this.#options.credentials?.find(shown) };
    const client = new WebhookClient(endpoint, this.#serverOf(endpoint));
    this.#cached.set(config, { client, service, url: target.url });
    return client;
  }

  /** All paths of a server share its connections. */
  #serverOf(endpoint: WebhookEndpoint): WebhookClient {
    const key = objectJson({ ...endpoint, url: new URL(endpoint.url).origin });
    let server = this.#servers.get(key);
    if (server === undefined) {
      const isService = endpoint.knownAs !== undefined;
      server = new WebhookClient(endpoint, undefined, isService ? this.#options.connect : undefined);
      this.#servers.set(key, server);
    }
    return server;
  }
}

/** The fields of a service reference with their defaults, and the service's DNS name. */
function nameOf(reference: unknown) {
  const namespace = stringIn(reference, "namespace");
  const name = stringIn(reference, "name");
  const port = numberIn(reference, "port") || HTTPS_PORT;
  const path = stringIn(reference, "path").replace(/^\/*/, "/");
  return { namespace, name, port, path, serverName: `${name}.${namespace}.svc` };
}

function targetAt(reference: unknown, { host, port }: WebhookAddress): WebhookEndpoint {
  const { serverName, path, port: known } = nameOf(reference);
  const url = `https://${host.includes(":") ? `[${host}]` : host}:${port}${path}`;
  return { url, serverName, knownAs: `${serverName}:${known}` };
}

function unreachable(reference: unknown, query: string, why: string): CodedError {
  const { serverName, port, path } = nameOf(reference);
  return new CodedError("WEBHOOK_FAILED", `Post "https://${serverName}:${port}${path}${query}": ${why}`);
}

async function endpointTarget(
  findEndpoint: FindEndpoint,
  reference: unknown,
  query: string,
): Promise<WebhookEndpoint> {
  try {
    return targetAt(reference, await findEndpoint(nameOf(reference)));
  } catch (error) {
    throw unreachable(reference, query, messageOf(error));
  }
}

function serviceTarget(reference: unknown, stored: StoredObject | undefined, query: string): WebhookEndpoint {
  const { name, port } = nameOf(reference);
  const fail = (why: string): never => {
    throw unreachable(reference, query, why);
  };
  const { spec } = stored?.decodeSparsely() ?? fail(`service "${name}" not found`);
  const isExternal = stringIn(spec, "type") === "ExternalName";
  const host = stringIn(spec, isExternal ? "externalName" : "clusterIP");
  if (host === "" || host === "None") fail(`cannot route to service with ClusterIP "${host}"`);
  if (!isExternal && !objectsIn(spec, "ports").some((one) => one.port === port)) {
    fail(`no service port ${port} found for service "${name}"`);
  }
  return targetAt(reference, { host, port });
}
