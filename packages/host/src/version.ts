/** Quorate's version, and the versions of kube-apiserver and etcd that it is compatible with. */

import { KUBERNETES_RELEASE, KUBERNETES_VERSION } from "@quorate/base/kubernetes-version";
import packageFile from "../package.json" with { type: "json" };

/** The etcd version that the store reports. */
export const ETCD_VERSION = "3.7";

/** The version in package.json. */
export function ownVersion(): string {
  return packageFile.version;
}

/** All of it by name, as `quorate version` prints it. */
export function versions(): Readonly<Record<string, string>> {
  return {
    quorate: ownVersion(),
    kubernetes: KUBERNETES_VERSION,
    etcd: ETCD_VERSION,
    node: process.versions.node,
  };
}

/** A line for each of them. */
export function versionText(): string {
  return Object.entries(versions())
    .map(([name, value]) => `${name} ${value}\n`)
    .join("");
}

/** What `quorate serve --version` prints. Compat: installers parse this form of kube-apiserver's. */
export function kubeApiserverVersionText(): string {
  return `Kubernetes ${KUBERNETES_RELEASE}+quorate.${ownVersion()}\n`;
}
