/** Reads webhook kubeconfigs: either one server with its credentials, or credentials for many webhooks. */

import { readFile } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { CodedError, lookupTable, messageOf, textOfFile } from "@quorate/base";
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
import { readYamlFile } from "./read-yaml-file.ts";

const EXEC_VERSIONS = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"];

/** Of the current context, or another. Throws BAD_FLAGS that names flag, file and what is missing in it. */
export async function readWebhookKubeconfig(
  flag: string,
  file: string,
  contextName?: string,
): Promise<WebhookEndpoint> {
  const config = await readYamlFile(flag, file);
  const refuse = (what: string): never => {
    throw new CodedError("BAD_FLAGS", `${flag} ${file}: ${what}`);
  };
  const find = (list: string, name: string): unknown => {
    const all = objectsIn(config, list);
    const found =
      name === "" && all.length === 1 ? all[0] : all.find((one) => stringIn(one, "name") === name);
    return found ?? refuse(`${list} has none of the name "${name}"`);
  };
  const current = contextName ?? stringIn(config, "current-context");
  const context = objectIn(find("contexts", current), "context");
  const cluster = objectIn(find("clusters", stringIn(context, "cluster")), "cluster");
  const userName = stringIn(context, "user");
  const user = userName === "" ? {} : objectIn(find("users", userName), "user");
  const url = stringIn(cluster, "server");
  if (!/^https?:\/\/./.test(url)) refuse(`clusters[].cluster.server "${url}" must be an http or https URL`);

  const proxyUrl = stringIn(cluster, "proxy-url");
  try {
    if (proxyUrl !== "") (await import("@quorate/webhook/find-proxy")).parseProxy(proxyUrl);
  } catch (error) {
    refuse(`proxy-url: ${messageOf(error)}`);
  }
  const read = readerOf(flag, file);
  const [ca, caFile] = await read.data(cluster, "certificate-authority");
  const given = withoutAbsent({ ca, caFile, proxyUrl, serverName: stringIn(cluster, "tls-server-name") });
  const skipsVerification = isTrueIn(cluster, "insecure-skip-tls-verify");
  return { url, ...given, ...(await read.credential(user, clusterInfoOf(cluster, ca))), skipsVerification };
}

/** The users of a kubeconfig by name: who we are towards which webhook. Throws BAD_FLAGS. */
export async function readWebhookUsers(flag: string, file: string): Promise<WebhookUsers> {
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

/** Reads what a kubeconfig holds in itself, or in other files beside it. */
function readerOf(flag: string, file: string) {
  const refuse = (what: string): never => {
    throw new CodedError("BAD_FLAGS", `${flag} ${file}: ${what}`);
  };
  /** The text, and the file that it may be renewed in. */
  const fileIn = async (holder: unknown, field: string): Promise<[text?: string, path?: string]> => {
    const given = stringIn(holder, field);
    if (given === "") return [];
    const path = resolve(dirname(file), given);
    const unreadable = (error: unknown) => refuse(`${field} ${given} can't be read: ${messageOf(error)}`);
    return [await readFile(path).then(textOfFile, unreadable), path];
  };
  const data = async (holder: unknown, field: string): Promise<[text?: string, path?: string]> => {
    const inside = stringIn(holder, `${field}-data`);
    return inside === "" ? fileIn(holder, field) : [Buffer.from(inside, "base64").toString("utf8")];
  };
  const credential = async (user: unknown, cluster?: JsonObject): Promise<WebhookCredential> => {
    if (hasField(user, "auth-provider"))
      refuse("auth-provider is not supported: use exec, tokenFile or a certificate");
    const [token = stringIn(user, "token"), tokenFile] = await fileIn(user, "tokenFile");
    const [cert, certFile] = await data(user, "client-certificate");
    const [key, keyFile] = await data(user, "client-key");
    const [username, password] = [stringIn(user, "username"), stringIn(user, "password")];
    const impersonation = impersonationOf(user, refuse);
    // Compat: client-go runs no plugin for a user who has other credentials.
    const runsPlugin = hasField(user, "exec") && !(token || cert || username);
    return {
      ...withoutAbsent({ token: token.trim(), tokenFile, cert, certFile, key, keyFile, username, password }),
      ...(impersonation.length > 0 && { impersonation }),
      ...(runsPlugin && { exec: execPluginOf(objectIn(user, "exec"), dirname(file), cluster, refuse) }),
    };
  };
  return { data, credential };
}

function impersonationOf(user: unknown, refuse: (what: string) => never): [string, string][] {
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
  if (given.length > 0 && stringIn(user, "as") === "") refuse("as-uid, as-groups and as-user-extra need as");
  return given;
}

function execPluginOf(
  exec: JsonObject,
  folder: string,
  cluster: JsonObject | undefined,
  refuse: (what: string) => never,
): ExecPlugin {
  const [apiVersion, command] = [stringIn(exec, "apiVersion"), stringIn(exec, "command")];
  if (!EXEC_VERSIONS.includes(apiVersion)) refuse(`exec.apiVersion must be ${EXEC_VERSIONS.join(" or ")}`);
  if (command === "") refuse("exec.command must name a program");
  if (stringIn(exec, "interactiveMode") === "Always")
    refuse("exec.interactiveMode Always is not supported: use Never");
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

/** What an exec plugin is told of a cluster. */
function clusterInfoOf(cluster: JsonObject, ca: string | undefined): JsonObject {
  const told = ["server", "tls-server-name", "insecure-skip-tls-verify", "proxy-url", "disable-compression"];
  const own = objectsIn(cluster, "extensions").find(
    ({ name }) => name === "client.authentication.k8s.io/exec",
  );
  return {
    ...Object.fromEntries(told.map((name) => [name, cluster[name]])),
    "certificate-authority-data": ca && Buffer.from(ca).toString("base64"),
    config: own?.extension ?? null,
  };
}

function withoutAbsent(given: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(given).filter((entry): entry is [string, string] => Boolean(entry[1])),
  );
}
