/** The kubeconfig reader, for commands and webhooks: files, exec plugins, impersonation, `proxy-url`. */

import { readFile } from "node:fs/promises";
import { basename, delimiter, dirname, resolve } from "node:path";
import { CodedError, lookupTable, messageOf, textOfFile } from "@quorate/base";
import { readYamlFile } from "@quorate/host/read-yaml-file";
import {
  hasField,
  isTrueIn,
  type JsonObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { ExecPlugin, WebhookCredential, WebhookEndpoint, WebhookUsers } from "@quorate/webhook";

const MEMBER_PREFIX = "quorate-";
const EXEC_VERSIONS = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"];

/** The server and user of the current context, or of another. Throws BAD_FLAGS that names flag and file. */
export async function readKubeconfig(
  flag: string,
  file: string,
  contextName?: string,
): Promise<WebhookEndpoint> {
  return (await readKubeconfigContext(flag, [file], contextName)).endpoint;
}

/** A context of a kubeconfig, resolved. */
export interface KubeconfigContext {
  readonly context: string;
  /** The context's default namespace. */
  readonly namespace: string;
  /** The file that defines the context's cluster. */
  readonly file: string;
  /** The cluster's CA as that file gives it: embedded, or as a path. */
  readonly ca: string;
  readonly endpoint: WebhookEndpoint;
}

/**
 * Merges the files as kubectl does: the first that has a name or a current-context wins, and paths are
 * relative to the file that has them. Throws BAD_FLAGS that names flag and files.
 */
export async function readKubeconfigContext(
  flag: string,
  files: readonly string[],
  contextName?: string,
): Promise<KubeconfigContext> {
  const configs = await Promise.all(files.map((file) => readYamlFile(flag, file)));
  const fail = (what: string): never => {
    throw new CodedError("BAD_FLAGS", `${flag} ${files.join(delimiter)}: ${what}`);
  };
  const find = (list: "context" | "cluster" | "user", name: string): [value: JsonObject, file: string] => {
    const all = configs.flatMap((config, at) =>
      objectsIn(config, `${list}s`).map((entry) => ({ entry, name: stringIn(entry, "name"), at })),
    );
    const found = name === "" && all.length === 1 ? all[0] : all.find((one) => one.name === name);
    if (found) return [objectIn(found.entry, list), files[found.at]!];
    const known = all.length === 0 ? "" : `: it has ${all.map((one) => one.name).join(", ")}`;
    return fail(`${list}s has none of the name "${name}"${known}`);
  };
  const current = contextName ?? configs.map((one) => stringIn(one, "current-context")).find(Boolean) ?? "";
  const [context] = find("context", current);
  const [cluster, file] = find("cluster", stringIn(context, "cluster"));
  const userName = stringIn(context, "user");
  const [user, userFile] = userName === "" ? [{}, file] : find("user", userName);
  const url = stringIn(cluster, "server");
  if (!/^https?:\/\/./.test(url)) fail(`clusters[].cluster.server "${url}" must be an http or https URL`);

  const proxyUrl = stringIn(cluster, "proxy-url");
  try {
    if (proxyUrl !== "") (await import("@quorate/webhook/find-proxy")).parseProxy(proxyUrl);
  } catch (error) {
    fail(`proxy-url: ${messageOf(error)}`);
  }
  const [ca, caFile] = await readerOf(flag, file).data(cluster, "certificate-authority");
  const given = withoutAbsent({ ca, caFile, proxyUrl, serverName: stringIn(cluster, "tls-server-name") });
  const skipsVerification = isTrueIn(cluster, "insecure-skip-tls-verify");
  const credential = await readerOf(flag, userFile).credential(user, clusterInfoOf(cluster, ca));
  return {
    context: current,
    namespace: stringIn(context, "namespace") || "default",
    file,
    ca: caOf(cluster),
    endpoint: { url, ...given, ...credential, skipsVerification },
  };
}

function caOf(cluster: unknown): string {
  return stringIn(cluster, "certificate-authority-data") || stringIn(cluster, "certificate-authority");
}

/** All users by name: the credentials for admission webhooks. Throws BAD_FLAGS. */
export async function readKubeconfigUsers(flag: string, file: string): Promise<WebhookUsers> {
  const config = await readYamlFile(flag, file);
  const { credential } = readerOf(flag, file);
  const byName: Record<string, WebhookCredential> = lookupTable();
  for (const entry of objectsIn(config, "users")) {
    byName[stringIn(entry, "name")] = await credential(objectIn(entry, "user"));
  }
  const current = stringIn(config, "current-context");
  const context = objectsIn(config, "contexts").find((one) => stringIn(one, "name") === current);
  const fallback = stringIn(objectIn(context, "context"), "user");
  return { byName, fallback: fallback === "" ? undefined : fallback };
}

/** A member in a kubeconfig that Quorate has written. */
export interface KubeconfigMember {
  readonly name: string;
  readonly endpoint: string;
  /** As in `KubeconfigContext`. */
  readonly ca: string;
}

/** The clusters named `quorate-<member>`; none in other kubeconfigs. Throws BAD_FLAGS. */
export async function readKubeconfigMembers(file: string): Promise<KubeconfigMember[]> {
  const config = await readYamlFile("--kubeconfig", file);
  return objectsIn(config, "clusters").flatMap((entry) => {
    const name = stringIn(entry, "name");
    if (!name.startsWith(MEMBER_PREFIX)) return [];
    return {
      name: name.slice(MEMBER_PREFIX.length),
      endpoint: stringIn(entry.cluster, "server"),
      ca: caOf(entry.cluster),
    };
  });
}

/** Reads a kubeconfig's values, whether embedded or in files relative to it. */
function readerOf(flag: string, file: string) {
  const fail = (what: string): never => {
    throw new CodedError("BAD_FLAGS", `${flag} ${file}: ${what}`);
  };
  /** The content, and the path to reload it from. */
  const fileIn = async (holder: unknown, field: string): Promise<[text?: string, path?: string]> => {
    const given = stringIn(holder, field);
    if (given === "") return [];
    const path = resolve(dirname(file), given);
    const unreadable = (error: unknown) => fail(`${field} ${given} can't be read: ${messageOf(error)}`);
    return [await readFile(path).then(textOfFile, unreadable), path];
  };
  const data = async (holder: unknown, field: string): Promise<[text?: string, path?: string]> => {
    const inside = stringIn(holder, `${field}-data`);
    return inside === "" ? fileIn(holder, field) : [Buffer.from(inside, "base64").toString("utf8")];
  };
  const credential = async (user: unknown, cluster?: JsonObject): Promise<WebhookCredential> => {
    if (hasField(user, "auth-provider"))
      fail("auth-provider is not supported: use exec, tokenFile or a certificate");
    const [token = stringIn(user, "token"), tokenFile] = await fileIn(user, "tokenFile");
    const [cert, certFile] = await data(user, "client-certificate");
    const [key, keyFile] = await data(user, "client-key");
    const [username, password] = [stringIn(user, "username"), stringIn(user, "password")];
    const impersonation = impersonationOf(user, fail);
    // Compat: client-go runs no plugin for a user who has other credentials.
    const runsPlugin = hasField(user, "exec") && !(token || cert || username);
    return {
      ...withoutAbsent({ token: token.trim(), tokenFile, cert, certFile, key, keyFile, username, password }),
      ...(impersonation.length > 0 && { impersonation }),
      ...(runsPlugin && { exec: execPluginOf(objectIn(user, "exec"), dirname(file), cluster, fail) }),
    };
  };
  return { data, credential };
}

function impersonationOf(user: unknown, fail: (what: string) => never): [string, string][] {
  const extra = objectIn(user, "as-user-extra");
  const headers: [string, readonly string[]][] = [
    ["impersonate-user", [stringIn(user, "as")]],
    ["impersonate-uid", [stringIn(user, "as-uid")]],
    ["impersonate-group", stringsIn(user, "as-groups")],
  ];
  for (const key of Object.keys(extra)) {
    const escaped = encodeURIComponent(key).replace(/[()]/g, (one) => `%${one.charCodeAt(0).toString(16)}`);
    headers.push([`impersonate-extra-${escaped}`, stringsIn(extra, key)]);
  }
  const given = headers.flatMap(([name, values]) =>
    values.filter(Boolean).map((one): [string, string] => [name, one]),
  );
  if (given.length > 0 && stringIn(user, "as") === "") fail("as-uid, as-groups and as-user-extra need as");
  return given;
}

function execPluginOf(
  exec: JsonObject,
  folder: string,
  cluster: JsonObject | undefined,
  fail: (what: string) => never,
): ExecPlugin {
  const [apiVersion, command] = [stringIn(exec, "apiVersion"), stringIn(exec, "command")];
  if (!EXEC_VERSIONS.includes(apiVersion)) fail(`exec.apiVersion must be ${EXEC_VERSIONS.join(" or ")}`);
  if (command === "") fail("exec.command must name a program");
  if (stringIn(exec, "interactiveMode") === "Always")
    fail("exec.interactiveMode Always is not supported: use Never");
  return {
    apiVersion,
    // A bare name is looked up in PATH.
    command: basename(command) === command ? command : resolve(folder, command),
    args: stringsIn(exec, "args"),
    env: Object.fromEntries(
      objectsIn(exec, "env").map((one) => [stringIn(one, "name"), stringIn(one, "value")]),
    ),
    installHint: stringIn(exec, "installHint"),
    cluster: isTrueIn(exec, "provideClusterInfo") ? cluster : undefined,
  };
}

/** The `spec.cluster` of an exec plugin's input. */
function clusterInfoOf(cluster: JsonObject, ca: string | undefined): JsonObject {
  const reported = [
    "server",
    "tls-server-name",
    "insecure-skip-tls-verify",
    "proxy-url",
    "disable-compression",
  ];
  const own = objectsIn(cluster, "extensions").find(
    ({ name }) => name === "client.authentication.k8s.io/exec",
  );
  return {
    ...Object.fromEntries(reported.map((name) => [name, cluster[name]])),
    "certificate-authority-data": ca && Buffer.from(ca).toString("base64"),
    config: own?.extension ?? null,
  };
}

function withoutAbsent(given: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(given).filter((entry): entry is [string, string] => Boolean(entry[1])),
  );
}
