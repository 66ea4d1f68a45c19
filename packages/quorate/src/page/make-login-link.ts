/** Makes the link that opens the live page for somebody, once. */
import { CodedError } from "@quorate/base";
import { objectIn, objectsIn, stringIn } from "@quorate/object";
import { readWebhookKubeconfig } from "../configuration/webhook-kubeconfig.ts";
import { ApiClient } from "../reencrypt/api-client.ts";
import { LOGIN_NAMESPACE, LOGIN_TYPE, loginName, makeCode } from "./login-secret.ts";

/** Whom the link lets in, and for how long. */
export interface LoginLinkOptions {
  /** Where the page is served: `https://host:port`. */
  readonly server: string;
  /** A cluster role, which says what the page may see. */
  readonly role: string;
  readonly lastsSeconds: number;
}

/** How long a link waits to be used. */
const LINK_MS = 10 * 60_000;
const ACCOUNT = "quorate-ui";
const SECRETS = `/api/v1/namespaces/${LOGIN_NAMESPACE}/secrets`;
const RBAC = "rbac.authorization.k8s.io";
const APPLY = "application/apply-patch+yaml";

/** The link to the server of a kubeconfig, made as its user. */
export async function loginLinkBy(kubeconfig: string, role: string, lastsMs: number): Promise<string> {
  const endpoint = await readWebhookKubeconfig("--kubeconfig", kubeconfig);
  const client = new ApiClient(endpoint, 1);
  try {
    const options = { server: new URL(endpoint.url).origin, role, lastsSeconds: Math.ceil(lastsMs / 1000) };
    return await makeLoginLink(client, options, new AbortController().signal);
  } finally {
    client.close();
  }
}

/** Links that nobody has opened leave their secrets behind. */
async function removeExpired(client: ApiClient, signal: AbortSignal): Promise<void> {
  const { body } = await client.ask({ path: `${SECRETS}?fieldSelector=type=${LOGIN_TYPE}` }, signal);
  for (const { metadata, data } of objectsIn(body, "items")) {
    if (Number(Buffer.from(stringIn(data, "expires"), "base64").toString()) > Date.now()) continue;
    await client.ask({ method: "DELETE", path: `${SECRETS}/${stringIn(metadata, "name")}` }, signal);
  }
}

/** Rejects with API_REFUSED where the client may not do this. */
export async function makeLoginLink(
  client: ApiClient,
  { server, role, lastsSeconds }: LoginLinkOptions,
  signal: AbortSignal,
): Promise<string> {
  const account = `${ACCOUNT}-${role}`;
  const send = async (method: "POST" | "PATCH", path: string, object: object) => {
    const contentType = method === "PATCH" ? APPLY : "application/json";
    const { status, body } = await client.ask(
      { method, path, body: JSON.stringify(object), contentType },
      signal,
    );
    if (status >= 300) throw new CodedError("API_REFUSED", stringIn(body, "message") || `code ${status}`);
    return body;
  };
  const apply = (path: string, object: { metadata: { name: string } }) =>
    send("PATCH", `${path}/${object.metadata.name}?fieldManager=quorate&force=true`, object);
  await client.get(`/apis/${RBAC}/v1/clusterroles/${encodeURIComponent(role)}`, signal);
  await removeExpired(client, signal);
  const accounts = `/api/v1/namespaces/${LOGIN_NAMESPACE}/serviceaccounts`;
  await apply(accounts, { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: account } } as never);
  await apply(`/apis/${RBAC}/v1/clusterrolebindings`, {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: account },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: role },
    subjects: [{ kind: "ServiceAccount", name: account, namespace: LOGIN_NAMESPACE }],
  } as never);
  const request = await send("POST", `${accounts}/${account}/token`, {
    apiVersion: "authentication.k8s.io/v1",
    kind: "TokenRequest",
    spec: { expirationSeconds: lastsSeconds },
  });
  const { code, id, hash } = makeCode();
  await send("POST", SECRETS, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: loginName(id) },
    type: LOGIN_TYPE,
    stringData: {
      token: stringIn(objectIn(request, "status"), "token"),
      hash,
      expires: String(Date.now() + LINK_MS),
    },
  });
  return `${server}/ui#login=${code}`;
}
