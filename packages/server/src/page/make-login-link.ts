/** Creates a one-time login link for the live page. */
import { CodedError } from "@quorate/base";
import type { ApiClient } from "@quorate/client/api-client";
import { type ClusterFlags, findCluster, withClient } from "@quorate/client/find-cluster";
import {
  isExpiredPageBinding,
  PAGE_ACCOUNT_NAMESPACE,
  PAGE_EXPIRY_ANNOTATION,
  pageAccountName,
  pageBindingExpiry,
} from "@quorate/controllers/page-accounts";
import { formatTime, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import { READ_ONLY_ROLE } from "./default-role.ts";
import { LOGIN_NAMESPACE, LOGIN_TYPE, loginName, makeCode } from "./login-secret.ts";
import { readOnlyRules } from "./read-only-role.ts";

/** The role and lifetime of the login. */
export interface LoginLinkOptions {
  /** Where the page is served: `https://host:port`. */
  readonly server: string;
  /** The ClusterRole that the token is bound to. */
  readonly role: string;
  readonly lastsSeconds: number;
}

/** How long an unused link is valid. */
const LINK_MS = 10 * 60_000;
const SECRETS = `/api/v1/namespaces/${LOGIN_NAMESPACE}/secrets`;
const RBAC = "rbac.authorization.k8s.io";
const ACCOUNTS = `/api/v1/namespaces/${PAGE_ACCOUNT_NAMESPACE}/serviceaccounts`;
const BINDINGS = `/apis/${RBAC}/v1/clusterrolebindings`;
const ROLES = `/apis/${RBAC}/v1/clusterroles`;
const APPLY = "application/apply-patch+yaml";

/** The link to the first server of the cluster that responds, made as the kubeconfig's user. */
export async function loginLinkBy(flags: ClusterFlags, role: string, lastsMs: number): Promise<string> {
  return withClient(await findCluster(flags), async (client) => {
    if ((await client.request({ path: "/readyz/etcd" })).status === 500) {
      throw new CodedError(
        "UNAVAILABLE",
        `${client.url.origin} has no quorum, and a new login is a write: "quorate status" shows which ` +
          `members are down; ${client.url.origin}/ui still takes a token that you have`,
      );
    }
    const options = { server: client.url.origin, role, lastsSeconds: Math.ceil(lastsMs / 1000) };
    return makeLoginLink(client, options, new AbortController().signal);
  });
}

/** Links that nobody has opened leave their secrets behind. */
async function removeExpired(client: ApiClient, signal: AbortSignal): Promise<void> {
  const { body } = await client.request({ path: `${SECRETS}?fieldSelector=type=${LOGIN_TYPE}` }, signal);
  for (const { metadata, data } of objectsIn(body, "items")) {
    if (Number(Buffer.from(stringIn(data, "expires"), "base64").toString()) > Date.now()) continue;
    await client.request({ method: "DELETE", path: `${SECRETS}/${stringIn(metadata, "name")}` }, signal);
  }
}

/**
 * Removes expired accounts, as members of this release also do; resolves with the expiry of the binding of
 * `account`, 0 where it has none. Does nothing for a user who may not list bindings.
 */
async function removeExpiredAccounts(
  client: ApiClient,
  account: string,
  signal: AbortSignal,
): Promise<number> {
  const { status, body } = await client.request({ path: BINDINGS }, signal);
  if (status !== 200) return 0;
  const remove = (path: string) => client.request({ method: "DELETE", path }, signal);
  let expiresMs = 0;
  for (const binding of objectsIn(body, "items") as unknown as KubernetesObject[]) {
    const { name } = binding.metadata;
    if (isExpiredPageBinding(binding, Date.now())) {
      await remove(`${ACCOUNTS}/${name}`);
      await remove(`${BINDINGS}/${name}`);
    } else if (name === account) expiresMs = pageBindingExpiry(binding);
  }
  // Safety: a new binding must not give its rights back to the tokens of an earlier one.
  if (expiresMs === 0) await remove(`${ACCOUNTS}/${account}`);
  return expiresMs;
}

/** Rejects with API_REFUSED where the client may not do this. */
export async function makeLoginLink(
  client: ApiClient,
  { server, role, lastsSeconds }: LoginLinkOptions,
  signal: AbortSignal,
): Promise<string> {
  const account = pageAccountName(role);
  const send = async (method: "POST" | "PATCH", path: string, object: object) => {
    const contentType = method === "PATCH" ? APPLY : "application/json";
    const { status, body } = await client.request(
      { method, path, body: JSON.stringify(object), contentType },
      signal,
    );
    if (status >= 300) throw new CodedError("API_REFUSED", stringIn(body, "message") || `code ${status}`);
    return body;
  };
  const apply = (path: string, name: string, object: object, annotations?: object) =>
    send("PATCH", `${path}/${name}?fieldManager=quorate&force=true`, {
      ...object,
      metadata: { name, annotations },
    });
  if (role === READ_ONLY_ROLE) {
    const rules = await readOnlyRules(client, signal);
    await apply(ROLES, role, { apiVersion: `${RBAC}/v1`, kind: "ClusterRole", rules });
  } else await client.get(`${ROLES}/${encodeURIComponent(role)}`, signal);
  await removeExpired(client, signal);
  const boundUntilMs = await removeExpiredAccounts(client, account, signal);
  await apply(ACCOUNTS, account, { apiVersion: "v1", kind: "ServiceAccount" });
  const { status: issued } = await send("POST", `${ACCOUNTS}/${account}/token`, {
    apiVersion: "authentication.k8s.io/v1",
    kind: "TokenRequest",
    spec: { expirationSeconds: lastsSeconds },
  });
  const expiresMs = Math.max(boundUntilMs, Date.parse(stringIn(issued, "expirationTimestamp")));
  const binding = {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRoleBinding",
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: role },
    subjects: [{ kind: "ServiceAccount", name: account, namespace: PAGE_ACCOUNT_NAMESPACE }],
  };
  await apply(BINDINGS, account, binding, { [PAGE_EXPIRY_ANNOTATION]: formatTime(expiresMs) });
  const { code, id, hash } = makeCode();
  await send("POST", SECRETS, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: loginName(id) },
    type: LOGIN_TYPE,
    stringData: {
      token: stringIn(issued, "token"),
      hash,
      expires: String(Date.now() + LINK_MS),
    },
  });
  return `${server}/ui#login=${code}`;
}
