/**
 * The live page's endpoints: its static files and login, which need no authentication and expose no cluster
 * data, and the endpoints that it uses besides the API. All other requests run as the logged-in user.
 */
import type { HostEndpoint, HostResponse } from "@quorate/apiserver";
import type { Clock } from "@quorate/base";
import { serverContext } from "@quorate/controllers/write-as-server";
import { StatusError, unauthorized } from "@quorate/object";
import { PAGE_FILES } from "@quorate/page";
import type { ObjectStores } from "@quorate/registry";
import { LOGIN_NAMESPACE, LOGIN_TYPE, type LoginData, loginName, opens, readCode } from "./login-secret.ts";

/** The dependencies of the endpoints. */
export interface PageDependencies {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  /** The status of all members, as JSON; absent: a single member without status. */
  readonly members?: () => Promise<string>;
}

const ROOT = "/ui";
const LOGIN = `${ROOT}/login`;
const JSON_TYPE = "application/json";
/** Content Security Policy: only same-origin scripts, and no framing. */
const HEADERS = {
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "referrer-policy": "no-referrer",
  "cache-control": "no-cache",
};

const pathOf = (name: string) => (name === "" ? ROOT : `${ROOT}/${name}`);

/** Paths that need no login. */
export const OPEN_PAGE_PATHS: readonly string[] = [...PAGE_FILES.map(({ name }) => pathOf(name)), LOGIN];

/** All endpoints of the live page. */
export function pageEndpoints({ stores, clock, members }: PageDependencies): readonly HostEndpoint[] {
  const files = PAGE_FILES.map(
    ({ name, type, read }): HostEndpoint => ({
      method: "get",
      path: pathOf(name),
      isOpen: true,
      serve: async () => ({ type, body: await read(), headers: HEADERS }),
    }),
  );
  return [
    ...files,
    { method: "post", path: LOGIN, isOpen: true, serve: (body) => logIn(stores, clock, body) },
    {
      method: "get",
      path: `${ROOT}/members`,
      serve: async () => ({ type: JSON_TYPE, body: (await members?.()) ?? "[]" }),
    },
  ];
}

/** Redeems a login. The request that deletes the Secret first gets the token. */
async function logIn(stores: ObjectStores, clock: Clock, body: Buffer): Promise<HostResponse> {
  const code = readCode(codeIn(body));
  const secrets = stores.store("", "secrets");
  const name = code && loginName(code.id);
  const found = name && (await secrets.get(LOGIN_NAMESPACE, name).catch(noneOnClientError))?.decode();
  const { type, data = {} } = (found ?? {}) as { type?: string; data?: Record<string, string> };
  const read = (field: string) => Buffer.from(data[field] ?? "", "base64").toString();
  const login: LoginData = { token: read("token"), hash: read("hash"), expires: read("expires") };
  if (!found || type !== LOGIN_TYPE || !opens(login, code!.secret, clock.wallMs())) throw unauthorized();
  const { uid = "" } = found.metadata;
  const context = serverContext(clock, LOGIN_NAMESPACE);
  const gone = await secrets
    .delete(LOGIN_NAMESPACE, name!, { preconditions: { uid } }, context)
    .catch(noneOnClientError);
  if (!gone?.deleted) throw unauthorized();
  return {
    type: JSON_TYPE,
    body: JSON.stringify({ token: login.token }),
    headers: { "cache-control": "no-store" },
  };
}

function codeIn(body: Buffer): unknown {
  try {
    return (JSON.parse(body.toString("utf8")) as { code?: unknown } | null)?.code;
  } catch {
    return undefined;
  }
}

function noneOnClientError(error: unknown): undefined {
  if (error instanceof StatusError && error.status.code < 500) return undefined;
  throw error;
}
