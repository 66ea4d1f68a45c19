/**
 * Kubelet authorization: a client needs access to `nodes/proxy`, which the API server decides, as for a
 * kubelet in Webhook mode. Decisions are cached.
 */
import type { TLSSocket } from "node:tls";
import { BoundedCache } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { objectIn, objectJson } from "@quorate/object";

const ALLOWED_MS = 300_000;
const REFUSED_MS = 30_000;
/** Bound: users in the cache. */
const KNOWN_MAX = 1_000;

/** Why a request is denied, for its response. */
export interface Denial {
  readonly status: 401 | 403;
  readonly text: string;
}

/** The authorizer of one node. */
export class KubeletAuthorizer {
  readonly #api: ApiClient;
  readonly #nodeName: string;
  readonly #known = new BoundedCache<string, { isAllowed: boolean; untilMs: number }>(KNOWN_MAX);

  constructor(api: ApiClient, nodeName: string) {
    this.#api = api;
    this.#nodeName = nodeName;
  }

  /** Undefined if the client is allowed. */
  async denialOf(socket: TLSSocket, method: string): Promise<Denial | undefined> {
    const { subject } = socket.getPeerCertificate();
    if (!socket.authorized || subject === undefined) return { status: 401, text: "Unauthorized" };
    const user = [subject.CN ?? ""].flat().at(-1)!;
    const groups = [subject.O ?? []].flat();
    const verb = method === "GET" ? "get" : "create";
    const key = objectJson([user, groups, verb]);
    const known = this.#known.get(key);
    const isAllowed =
      known !== undefined && known.untilMs > Date.now()
        ? known.isAllowed
        : await this.#ask(user, groups, verb, key);
    if (isAllowed) return undefined;
    const what = `verb=${verb}, resource=nodes, subresource=[proxy]`;
    return { status: 403, text: `Forbidden (user=${user}, ${what})` };
  }

  async #ask(user: string, groups: readonly string[], verb: string, key: string): Promise<boolean> {
    const resourceAttributes = {
      verb,
      resource: "nodes",
      subresource: "proxy",
      name: this.#nodeName,
      version: "v1",
    };
    const review = {
      kind: "SubjectAccessReview",
      apiVersion: "authorization.k8s.io/v1",
      spec: { user, groups: [...groups, "system:authenticated"], resourceAttributes },
    };
    const response = await this.#api.call(
      "POST",
      "/apis/authorization.k8s.io/v1/subjectaccessreviews",
      review,
    );
    const isAllowed = objectIn(response, "status")["allowed"] === true;
    this.#known.set(key, { isAllowed, untilMs: Date.now() + (isAllowed ? ALLOWED_MS : REFUSED_MS) });
    return isAllowed;
  }
}
