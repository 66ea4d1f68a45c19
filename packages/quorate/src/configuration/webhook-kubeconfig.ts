/**
 * Kubeconfigs about webhooks: one names a server and who we are towards it, the other who we are towards
 * many.
 */

import { readFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { WebhookCredential, WebhookEndpoint, WebhookUsers } from "@quorate/access";
import { CodedError, messageOf } from "@quorate/base";
import { isTrueIn, objectIn, objectsIn, stringIn } from "@quorate/object";
import { textOfFile } from "./read-text-file.ts";
import { readYamlFile } from "./read-yaml-file.ts";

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

  const read = readerOf(flag, file);
  const given = {
    ca: await read.data(cluster, "certificate-authority"),
    serverName: stringIn(cluster, "tls-server-name") || undefined,
    ...(await read.credential(user)),
  };
  return { url, ...withoutAbsent(given), skipsVerification: isTrueIn(cluster, "insecure-skip-tls-verify") };
}

/** The users of a kubeconfig by name: who we are towards which webhook. Throws BAD_FLAGS. */
export async function readWebhookUsers(flag: string, file: string): Promise<WebhookUsers> {
  const config = await readYamlFile(flag, file);
  const { credential } = readerOf(flag, file);
  const byName: Record<string, WebhookCredential> = {};
  for (const entry of objectsIn(config, "users")) {
    byName[stringIn(entry, "name")] = await credential(objectIn(entry, "user"));
  }
  const current = stringIn(config, "current-context");
  const context = objectsIn(config, "contexts").find((one) => stringIn(one, "name") === current);
  const fallback = stringIn(objectIn(context, "context"), "user");
  return { byName, fallback: fallback === "" ? undefined : fallback };
}

/** Reads what a kubeconfig holds in itself, or in other files beside it. */
function readerOf(
  flag: string,
  file: string,
): {
  data(holder: unknown, field: string): Promise<string | undefined>;
  credential(user: unknown): Promise<WebhookCredential>;
} {
  const fileOf = (field: string, path: string): Promise<string> =>
    readFile(resolve(dirname(file), path)).then(textOfFile, (error: unknown) => {
      const why = `${field} ${path} can't be read: ${messageOf(error)}`;
      throw new CodedError("BAD_FLAGS", `${flag} ${file}: ${why}`);
    });
  const data = async (holder: unknown, field: string): Promise<string | undefined> => {
    const inside = stringIn(holder, `${field}-data`);
    if (inside !== "") return Buffer.from(inside, "base64").toString("utf8");
    const path = stringIn(holder, field);
    return path === "" ? undefined : fileOf(field, path);
  };
  const credential = async (user: unknown): Promise<WebhookCredential> => {
    const tokenFile = stringIn(user, "tokenFile");
    const token = tokenFile === "" ? stringIn(user, "token") : (await fileOf("tokenFile", tokenFile)).trim();
    return withoutAbsent({
      cert: await data(user, "client-certificate"),
      key: await data(user, "client-key"),
      token: token || undefined,
      username: stringIn(user, "username") || undefined,
      password: stringIn(user, "password") || undefined,
    });
  };
  return { data, credential };
}

function withoutAbsent(given: Readonly<Record<string, string | undefined>>): Record<string, string> {
  const entries = Object.entries(given).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return Object.fromEntries(entries);
}
