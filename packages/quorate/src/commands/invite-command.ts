/** `quorate member invite`: the one command with which a new machine joins. Only that goes to stdout. */

import { shellWord } from "@quorate/host/shown-path";
import { type AdminFlags, openPeerAdmin, withAdminFlags } from "@quorate/local-cluster/admin-flags";
import { duration } from "@quorate/server/flag-values";
import { MEMBER_NAME } from "@quorate/server/member-name";
import { Command, InvalidArgumentError, Option } from "commander";

const HOUR_MS = 3_600_000;
const TTL_MS_MAX = 7 * 24 * HOUR_MS;
const ON_LOOPBACK = /^https:\/\/(127\.|\[::1\]|localhost:)/;

interface InviteFlags extends AdminFlags {
  readonly ttl: number;
  readonly arbiter: boolean;
}

function memberName(text: string): string {
  if (MEMBER_NAME.test(text)) return text;
  throw new InvalidArgumentError("It must be letters, digits, dots and dashes, at most 64 of them.");
}

function ttl(text: string): number {
  const ms = duration(text);
  if (ms > 0 && ms <= TTL_MS_MAX) return ms;
  throw new InvalidArgumentError("It must be above 0 and at most 168h.");
}

async function invite(wanted: string | undefined, flags: InviteFlags): Promise<void> {
  const { inviteMember } = await import("@quorate/store-server/invite-member");
  const admin = await openPeerAdmin(flags);
  const request = { name: wanted, ttlMs: flags.ttl, isArbiter: flags.arbiter };
  const invitation = await inviteMember(admin, request).finally(() => admin.close());
  const { name, token, urls, expiresAtMs, requiredFlags, movedTo } = invitation;
  const notes = [
    movedTo && `The member listened for peers on loopback only. From now on it also listens on ${movedTo}.`,
    urls.every((url) => ON_LOOPBACK.test(url)) &&
      "The members listen on loopback: only this machine can join.",
    requiredFlags.length > 0 &&
      `Add these flags, with the same values and files: ${requiredFlags.join(", ")}.`,
    `Run this on the new machine. The secret token works once, until ${new Date(expiresAtMs).toISOString()}.`,
  ];
  process.stderr.write(`${notes.filter(Boolean).join("\n")}\n`);
  const role = `${flags.arbiter ? "--arbiter " : ""}--name ${name}`;
  process.stdout.write(`quorate serve ${role} --join ${shellWord(urls.join(","))} --join-token ${token}\n`);
}

/** The command with its flags. */
export function inviteCommand(): Command {
  return withAdminFlags(new Command("invite").description("print the command with which a new machine joins"))
    .argument("[name]", "name of the new member (default: m2, m3, ...)", memberName)
    .addOption(
      new Option("--ttl <duration>", "how long the token is valid").argParser(ttl).default(HOUR_MS, "1h"),
    )
    .option("--arbiter", "invite an arbiter: a voter that serves no clients", false)
    .action(invite);
}
