/**
 * The client of the testing API: addresses built-in and custom resources by apiVersion and kind. For anything
 * more, use any Kubernetes client with the kubeconfig.
 */
import { text as textOf } from "node:stream/consumers";
import { ApiClient } from "@quorate/client/api-client";
import { ApiError } from "@quorate/client/api-error";
import type { CertificateFiles } from "@quorate/cluster-pki/certificate-request";
import { parseJson } from "@quorate/object";
import { suggestionFor } from "@quorate/server/suggestion";
import { checkFields, type Fields, type Warn, warnOnStderr } from "./check-fields.ts";
import { withJsonNames } from "./model-names.ts";
import type { ObjectInput, Stored, StoredObject } from "./object-types.ts";
import { type ObjectEvent, watchEvents } from "./watch-events.ts";

export { ApiError };

/** What every object has; a test names its own types beside it. */
export interface PlainObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name?: string;
    readonly namespace?: string;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

/** Identifies an object. */
export interface ObjectReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  /** "default" where absent and the kind has one. */
  readonly namespace?: string;
  /** For `get` and `find`: as it was at this revision. */
  readonly asOf?: number;
}

/** The filters of a list. */
export interface ListQuery {
  /** All where absent. */
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** As they were at this revision. */
  readonly asOf?: number;
}

/** Options of a client. */
export interface ClientOptions {
  readonly userAgent?: string;
  /** Gets the API server's warnings and the caller's mistakes, each once; stderr by default. */
  readonly warn?: Warn;
  /** Returns another value whenever the served resources have changed. */
  readonly discovery?: () => unknown;
}

/** The REST mapping of a kind. */
interface Place {
  readonly root: string;
  readonly plural: string;
  readonly isNamespaced: boolean;
}

interface ResourceList {
  readonly resources: readonly {
    readonly name: string;
    readonly kind: string;
    readonly namespaced: boolean;
  }[];
}

const WATCH_QUERY: Fields<Omit<ListQuery, "asOf">> = { namespace: 1, labelSelector: 1, fieldSelector: 1 };
const LIST_QUERY: Fields<ListQuery> = { ...WATCH_QUERY, asOf: 1 };
/** The text of each `299 - "text"` in a Warning header. */
const WARNING = /299 \S+ "((?:[^"\\]|\\.)*)"/g;
const WITH_OBJECTS = { sendInitialEvents: true, resourceVersionMatch: "NotOlderThan" };
const JSON_TYPE = "application/json";
const APPLY_TYPE = "application/apply-patch+yaml";
const MERGE_TYPE = "application/merge-patch+json";

/** Requests of one user. Every call rejects with an ApiError on an error response. */
export class PlaneClient {
  readonly #client: ApiClient;
  readonly #places = new Map<string, Place>();
  readonly #warn: Warn;
  readonly #discovery: ClientOptions["discovery"];
  #discovered: unknown;
  #isClosed = false;

  constructor(
    url: string,
    authority: string,
    credentials: CertificateFiles,
    options: string | ClientOptions = "",
  ) {
    const {
      userAgent,
      warn = warnOnStderr,
      discovery,
    }: ClientOptions = typeof options === "string" ? { userAgent: options } : options;
    const warned = new Set<string>();
    this.#warn = (text) => {
      if (!warned.has(text)) warn(text);
      warned.add(text);
    };
    this.#discovery = discovery;
    const { certificate: cert, key } = credentials;
    const headers = userAgent ? { "user-agent": encodeURI(userAgent) } : {};
    this.#client = new ApiClient({ url, ca: authority, cert, key }, { headers, timeoutMs: 0, backoffMs: [] });
  }

  /** With `fieldValidation: "Strict"` an unknown field is rejected instead of dropped. */
  create<T extends ObjectInput = PlainObject>(
    object: T,
    options: { fieldValidation?: "Strict" | "Warn" | "Ignore" } = {},
  ): Promise<Stored<T>> {
    checkFields("option of create", options, { fieldValidation: 1 }, this.#warn);
    return this.#write("POST", object, false, queryOf({ fieldValidation: options.fieldValidation }));
  }

  /** Replaces the object; a resourceVersion in it is a precondition. */
  replace<T extends ObjectInput = PlainObject>(object: T): Promise<Stored<T>> {
    return this.#write("PUT", object, true);
  }

  /** Server-side apply. */
  apply<T extends ObjectInput = PlainObject>(
    object: T,
    options: { manager?: string; force?: boolean } = {},
  ): Promise<Stored<T>> {
    checkFields("option of apply", options, { manager: 1, force: 1 }, this.#warn);
    const { manager = "test", force = false } = options;
    const query = `?fieldManager=${encodeURIComponent(manager)}&force=${force}`;
    return this.#write("PATCH", object, true, query, APPLY_TYPE);
  }

  /** A merge patch of the object, or of its `subresource`. */
  async patch<T extends ObjectInput = StoredObject>(
    of: ObjectReference | ObjectInput,
    change: object,
    subresource = "",
  ): Promise<Stored<T>> {
    const path = `${await this.#pathOf(of)}${subresource && `/${subresource}`}`;
    return (await this.request("PATCH", path, withJsonNames(of, change), MERGE_TYPE)) as Stored<T>;
  }

  async get<T extends ObjectInput = StoredObject>(of: ObjectReference | ObjectInput): Promise<Stored<T>> {
    const query = queryOf({ asOf: (of as ObjectReference).asOf });
    return (await this.request("GET", `${await this.#pathOf(of)}${query}`)) as Stored<T>;
  }

  /** As `get`; undefined where there is none. */
  async find<T extends ObjectInput = StoredObject>(
    of: ObjectReference | ObjectInput,
  ): Promise<Stored<T> | undefined> {
    return this.get<T>(of).catch((error: unknown) => {
      if (!(error instanceof ApiError && error.code === 404)) throw error;
      if (!this.#places.has(`${of.apiVersion} ${of.kind}`)) this.#warn(`find: ${error.message}`);
      return undefined;
    });
  }

  async list<T extends ObjectInput = StoredObject>(
    apiVersion: string,
    kind: string,
    query: ListQuery = {},
  ): Promise<Stored<T>[]> {
    checkFields("option of list", query, LIST_QUERY, this.#warn);
    const { namespace = "", labelSelector, fieldSelector, asOf } = query;
    const path = pathIn(await this.#placeOf(apiVersion, kind), namespace);
    const found = await this.request("GET", path + queryOf({ labelSelector, fieldSelector, asOf }));
    return (found as { items: Stored<T>[] }).items.map((item) => ({ ...item, apiVersion, kind }));
  }

  /**
   * All objects, then every change, until the loop is left or the client closed. Reconnects on failure. After
   * a 410 all objects arrive as ADDED again, and those that are gone as DELETED.
   */
  watch<T extends ObjectInput = StoredObject>(
    apiVersion: string,
    kind: string,
    query: Omit<ListQuery, "asOf"> = {},
  ): AsyncGenerator<ObjectEvent<T>, void> {
    checkFields("option of watch", query, WATCH_QUERY, this.#warn);
    const { namespace = "", labelSelector, fieldSelector } = query;
    const open = async (resourceVersion: string) => {
      const path = pathIn(await this.#placeOf(apiVersion, kind), namespace);
      const from = resourceVersion === "" ? WITH_OBJECTS : { resourceVersion };
      const asked = { watch: true, allowWatchBookmarks: true, labelSelector, fieldSelector, ...from };
      return this.#client.open("GET", path + queryOf(asked));
    };
    return watchEvents(open, () => this.#isClosed);
  }

  async delete(of: ObjectReference | ObjectInput): Promise<void> {
    await this.request("DELETE", await this.#pathOf(of));
  }

  /** Any request; resolves with the response's JSON, or with its text if it is not a JSON object. */
  async request(method: string, path: string, body?: unknown, contentType = JSON_TYPE): Promise<unknown> {
    const response = await this.#client.open(method, path, body, contentType);
    for (const [, text = ""] of response.headers.warning?.matchAll(WARNING) ?? []) {
      this.#warn(`${method} ${path.split("?")[0]}: ${text.replaceAll(/\\(.)/g, "$1")}`);
    }
    return contentOf(await textOf(response));
  }

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  async #write<T extends ObjectInput>(
    method: string,
    object: T,
    isNamed: boolean,
    query = "",
    contentType = JSON_TYPE,
  ): Promise<Stored<T>> {
    const { apiVersion, kind, metadata = {} } = object as object as Partial<PlainObject>;
    const place = await this.#placeOf(apiVersion, kind);
    const path = pathIn(place, metadata.namespace || "default");
    const name = isNamed ? `/${encodeURIComponent(metadata.name ?? "")}` : "";
    const body = withJsonNames({ apiVersion, kind }, object);
    return (await this.request(method, `${path}${name}${query}`, body, contentType)) as Stored<T>;
  }

  /** Of a reference, or of a whole object. */
  async #pathOf(of: ObjectReference | ObjectInput): Promise<string> {
    const { apiVersion, kind, metadata, ...own } = of as Partial<PlainObject & ObjectReference>;
    const { name, namespace: inObject } = own.name === undefined ? (metadata ?? {}) : own;
    const namespace = inObject || own.namespace || "default";
    if (name === undefined) throw new ApiError(400, "BadRequest", `the ${kind} needs name or metadata.name`);
    return `${pathIn(await this.#placeOf(apiVersion, kind), namespace)}/${encodeURIComponent(name)}`;
  }

  /** CRDs are added while a test runs, so a cache miss calls discovery again. */
  async #placeOf(apiVersion: string | undefined, kind: string | undefined): Promise<Place> {
    if (!apiVersion || !kind) throw new ApiError(400, "BadRequest", "the object needs apiVersion and kind");
    const discovered = this.#discovery?.();
    // A CRD may have been created again with another scope or plural.
    if (discovered !== this.#discovered) this.#places.clear();
    this.#discovered = discovered;
    const key = `${apiVersion} ${kind}`;
    const known = this.#places.get(key);
    if (known !== undefined) return known;
    const root = `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
    const { resources } = (await this.request("GET", root).catch((error: unknown) => {
      const isMissing = error instanceof ApiError && error.code === 404;
      throw isMissing
        ? new ApiError(404, error.reason, `${apiVersion} is not served: ${error.message}`)
        : error;
    })) as ResourceList;
    const resource = resources.find((one) => one.kind === kind && !one.name.includes("/"));
    if (resource === undefined) {
      const nearest = suggestionFor(
        kind,
        resources.map((one) => one.kind),
      );
      throw new ApiError(404, "NotFound", `${apiVersion} has no kind ${kind}${nearest}`);
    }
    const found: Place = { root, plural: resource.name, isNamespaced: resource.namespaced };
    this.#places.set(key, found);
    return found;
  }
}

function contentOf(text: string): unknown {
  try {
    return text.startsWith("{") ? parseJson(text) : text;
  } catch {
    // Lines of JSON, as in a log.
    return text;
  }
}

function queryOf(values: Readonly<Record<string, unknown>>): string {
  const given = Object.entries(values).filter(([, value]) => value !== undefined);
  return given
    .map(([name, value], at) => `${at ? "&" : "?"}${name}=${encodeURIComponent(`${value}`)}`)
    .join("");
}

/** Without a namespace the path of all objects. */
function pathIn({ root, plural, isNamespaced }: Place, namespace: string): string {
  const isWhole = !isNamespaced || namespace === "";
  return isWhole ? `${root}/${plural}` : `${root}/namespaces/${encodeURIComponent(namespace)}/${plural}`;
}
