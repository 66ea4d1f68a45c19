/**
 * Who may use a kubelet: whoever the API lets use the node's proxy, as kubelets ask it. What was answered
 * holds for a while.
 */
import type { TLSSocket } from "node:tls";
import { objectIn } from "@quorate/object";
import type { ApiConnection } from "../api/api-connection.ts";

const ALLOWED_MS = 300_000;
const REFUSED_MS = 30_000;
/** Bound: users that are remembered. */
const KNOWN_MAX = 1_000;

/** What is wrong with a request, for its answer. */
export interface Refusal {
  readonly status: 401 | 403;
  readonly text: string;
}

/** Asks for one node. */
export class ClientRights {
  readonly #api: ApiConnection;
  readonly #nodeName: string;
  readonly #known = new Map<string, { readonly isAllowed: boolean; readonly untilMs: number }>();

  constructor(api: ApiConnection, nodeName: string) {
    this.#api = api;
    this.#nodeName = nodeName;
  }

  /** Undefined where the client may. */
  async refusalOf(socket: TLSSocket, method: string): Promise<Refusal | undefined> {
    const { subject } = socket.getPeerCertificate();
    if (!socket.authorized || subject === undefined) return { status: 401, text: "Unauthorized" };
    const user = [subject.CN ?? ""].flat().at(-1)!;
    const groups = [subject.O ?? []].flat();
    const verb = method === "GET" ? "get" : "create";
    const key = JSON.stringify([user, groups, verb]);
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
    const answer = await this.#api.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review);
    const isAllowed = objectIn(answer, "status")["allowed"] === true;
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    this.#known.set(key, { isAllowed, untilMs: Date.now() + (isAllowed ? ALLOWED_MS : REFUSED_MS) });
    return isAllowed;
  }
}
