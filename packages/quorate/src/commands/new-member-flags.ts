/** The flags with which a member that was just added starts, for `quorate serve` or `quorate store`. */
import { isIP } from "node:net";
import { shellWord } from "@quorate/host/shown-path";
import type { AdminMember } from "@quorate/store-server/cluster-admin";

function canBind(url: string): boolean {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, "");
  return host === "localhost" || isIP(host) !== 0;
}

/** A host name does not say which address to bind, so the member listens on all. */
function listenUrlsOf(peerUrls: readonly string[]): readonly string[] {
  if (peerUrls.every(canBind)) return peerUrls;
  return [...new Set(peerUrls.map((url) => url.replace(/\/\/(\[.*\]|[^:/]+)/, "//0.0.0.0")))];
}

/** Lines of flags for `added`, which has the name that it is to take; `members` may include it. */
export function newMemberFlags(added: AdminMember, members: readonly AdminMember[]): string[] {
  const { name, peerUrls } = added;
  const others = members
    .filter((one) => one.id !== added.id && one.name !== "")
    // The new member would take the URLs of a namesake for its own.
    .map((one) => (one.name === name ? { ...one, name: one.id.toString(16) } : one));
  const initial = [...others, added].flatMap((one) => one.peerUrls.map((url) => `${one.name}=${url}`));
  return [
    `${added.isArbiter ? "--arbiter " : ""}--name ${shellWord(name)} --initial-cluster-state existing`,
    `--listen-peer-urls ${shellWord(listenUrlsOf(peerUrls).join())}`,
    `--initial-advertise-peer-urls ${shellWord(peerUrls.join())}`,
    `--initial-cluster ${shellWord(initial.join())}`,
  ];
}
