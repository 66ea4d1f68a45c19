/**
 * The ConfigMap kube-system/extension-apiserver-authentication, with which extension API servers authenticate
 * requests. Several API servers write it; each adds its CAs and removes none.
 */
import { type KubernetesObject, objectJson, parseJson, stringMapIn } from "@quorate/object";
import { decodePem, encodePem } from "@quorate/pki";

/** Namespace and name of the ConfigMap. */
export const AUTHENTICATION_INFO = { namespace: "kube-system", name: "extension-apiserver-authentication" };

/** PEM CA bundles that verify client certificates. */
export interface AuthenticationInfo {
  readonly clientAuthority: string;
  /** --requestheader-client-ca-file and its related flags; absent without a front proxy. */
  readonly requestHeader?: {
    readonly authority: string;
    readonly allowedNames: readonly string[];
    readonly usernameHeaders: readonly string[];
    readonly groupHeaders: readonly string[];
    readonly extraHeadersPrefix: readonly string[];
    readonly uidHeaders?: readonly string[];
  };
}

/** Each certificate once, however its lines were wrapped, and no other kind of block. */
function mergePem(known: string | undefined, own: string): string {
  const blocks = [known ?? "", own].flatMap((text) => [...decodePem(text.replaceAll("\ufeff", ""))]);
  const certificates = blocks.filter(({ type }) => type === "CERTIFICATE");
  return [...new Set(certificates.map(({ type, bytes }) => encodePem(type, bytes)))].join("");
}

function mergeList(known: string | undefined, own: readonly string[]): string {
  let before: string[] = [];
  try {
    before = known === undefined ? [] : (parseJson(known) as string[]);
  } catch {
    // An unparsable value is replaced.
  }
  return objectJson([...new Set([...before, ...own])]);
}

/** The data merged with this server's values. */
function mergeInfo(data: Readonly<Record<string, string>>, info: AuthenticationInfo): Record<string, string> {
  const merged: Record<string, string> = {
    ...data,
    "client-ca-file": mergePem(data["client-ca-file"], info.clientAuthority),
  };
  const header = info.requestHeader;
  if (!header) return merged;
  merged["requestheader-client-ca-file"] = mergePem(data["requestheader-client-ca-file"], header.authority);
  const lists = {
    "requestheader-allowed-names": header.allowedNames,
    "requestheader-username-headers": header.usernameHeaders,
    "requestheader-group-headers": header.groupHeaders,
    "requestheader-extra-headers-prefix": header.extraHeadersPrefix,
    ...(header.uidHeaders?.length ? { "requestheader-uid-headers": header.uidHeaders } : {}),
  };
  for (const [key, values] of Object.entries(lists)) merged[key] = mergeList(data[key], values);
  return merged;
}

/** A new ConfigMap. */
export function authenticationInfoObject(info: AuthenticationInfo): KubernetesObject {
  return {
    kind: "ConfigMap",
    apiVersion: "v1",
    metadata: { ...AUTHENTICATION_INFO },
    data: mergeInfo({}, info),
  };
}

/** Adds this server's values in place; false if they are present already. */
export function addAuthenticationInfo(configMap: KubernetesObject, info: AuthenticationInfo): boolean {
  const data = stringMapIn(configMap, "data");
  const merged = mergeInfo(data, info);
  if (Object.entries(merged).every(([key, value]) => data[key] === value)) return false;
  configMap["data"] = merged;
  return true;
}
