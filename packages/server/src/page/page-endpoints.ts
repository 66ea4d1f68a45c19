/**
 * The live page on a member's port: its files and its login, which are open to everybody and show nothing of
 * the cluster, and what it asks for beside the API. All else it gets as whoever has logged in.
 */
import type { HostAnswer, HostEndpoint } from "@quorate/apiserver";
import type { Clock } from "@quorate/base";
import { serverContext } from "@quorate/controllers/write-as-server";
import { StatusError, unauthorized } from "@quorate/object";
import { PAGE_FILES } from "@quorate/page";
import type { ObjectStores } from "@quorate/registry";
import { LOGIN_NAMESPACE, LOGIN_TYPE, type LoginData, loginName, opens, readCode } from "./login-secret.ts";

/** What the endpoints stand on. */
export interface PageGround {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  /** The members and how they are, as JSON; absent: there is one, of which nothing is known. */
  readonly members?: () => Promise<string>;
}

const ROOT = "/ui";
const LOGIN = `${ROOT}/login`;
const JSON_TYPE = "application/json";
/** Only what comes from here runs, and nobody frames it. */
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

/** All of them. */
export function pageEndpoints({ stores, clock, members }: PageGround): readonly HostEndpoint[] {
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

/** Gives the token out and forgets it; whoever deletes the login first has it. */
async function logIn(stores: ObjectStores, clock: Clock, body: Buffer): Promise<HostAnswer> {
  const code = readCode(codeIn(body));
  const secrets = stores.store("", "secrets");
  const name = code && loginName(code.id);
  const found = name && (await secrets.get(LOGIN_NAMESPACE, name).catch(noneIfRefused))?.decode();
  const { type, data = {} } = (found ?? {}) as { type?: string; data?: Record<string, string> };
  const read = (field: string) => Buffer.from(data[field] ?? "", "base64").toString();
  const login: LoginData = { token: read("token"), hash: read("hash"), expires: read("expires") };
  if (!found || type !== LOGIN_TYPE || !opens(login, code!.secret, clock.wallMs())) throw unauthorized();
  const { uid = "" } = found.metadata;
  const context = serverContext(clock, LOGIN_NAMESPACE);
  const gone = await secrets
    .delete(LOGIN_NAMESPACE, name!, { preconditions: { uid } }, context)
    .catch(noneIfRefused);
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

function noneIfRefused(error: unknown): undefined {
  if (error instanceof StatusError && error.status.code < 500) return undefined;
  throw error;
}
