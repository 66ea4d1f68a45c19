/** Which version this is, and which versions of the references it behaves like. */
import packageFile from "../package.json" with { type: "json" };

/** What clients are told in /version, and what the store says of itself. */
export const KUBERNETES_VERSION = "1.37";
/** As nodes tell it of themselves. */
export const KUBERNETES_RELEASE = "v1.37.2";
/** What the store behaves like. */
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
