/** `quorate member`: lists and changes the membership of a running cluster. */
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, escapeControlCharacters, hasCode } from "@quorate/base";
import {
  type AdminFlags,
  findLocalLayout,
  openAdmin,
  withAdminFlags,
} from "@quorate/local-cluster/admin-flags";
import type { ClusterLayout } from "@quorate/local-cluster/cluster-layout";
import { urlList } from "@quorate/server/flag-values";
import type { AdminMember, ClusterAdmin } from "@quorate/store-server/cluster-admin";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput, renderValue } from "../terminal/output.ts";
import { renderTable } from "../terminal/render-table.ts";
import { inviteCommand } from "./invite-command.ts";
import { newMemberFlags } from "./new-member-flags.ts";

interface OutputFlags extends AdminFlags {
  readonly output: OutputForm;
}

interface AddFlags extends OutputFlags {
  readonly newPeerUrls: readonly string[];
  readonly voter: boolean;
  readonly promote: boolean;
}

const LOOK_MS = 500;

function print(text: string): void {
  process.stdout.write(text);
}

function say(line: string): void {
  print(`${escapeControlCharacters(line, "lines")}\n`);
}

/** Runs `work` with the cluster of the flags. */
async function within(flags: AdminFlags, work: (admin: ClusterAdmin) => Promise<void>): Promise<void> {
  const admin = await openAdmin(flags);
  try {
    await work(admin);
  } finally {
    admin.close();
  }
}

/**
 * The member of a name or an id in hexadecimal. Throws MEMBER_NOT_FOUND naming those that are there, or
 * BAD_FLAGS: as in etcd, names need not be unique.
 */
export function findMember(members: readonly AdminMember[], text: string): AdminMember {
  const named = members.filter(({ name }) => name !== "" && name === text);
  if (named.length > 1) {
    const ids = named.map(({ id }) => id.toString(16)).join(", ");
    throw new CodedError(
      "BAD_FLAGS",
      `${named.length} members have the name ${text}: give the id of one: ${ids}`,
    );
  }
  const found = named[0] ?? members.find(({ id }) => id.toString(16) === text.toLowerCase());
  if (found) return found;
  const known = members.map(({ id, name }) => (name === "" ? id.toString(16) : name)).join(", ");
  throw new CodedError("MEMBER_NOT_FOUND", `no member has the name or id ${text}: there are ${known}`);
}

function shown({ id, name }: AdminMember): string {
  return name === "" ? id.toString(16) : `${name} (${id.toString(16)})`;
}

/** A line for each member. */
export function renderMembers(members: readonly AdminMember[]): string {
  return renderTable([
    ["ID", "NAME", "STATUS", "ROLE", "PEER URLS", "CLIENT URLS"],
    ...members.map(({ id, name, peerUrls, clientUrls, isLearner, isArbiter }) => [
      id.toString(16),
      name || "-",
      name === "" ? "unstarted" : "started",
      `${isLearner ? "learner" : "voter"}${isArbiter ? " (arbiter)" : ""}`,
      peerUrls.join(","),
      clientUrls.join(",") || "-",
    ]),
  ]);
}

/** Retries the promotion until the learner has caught up. */
async function promoteWhenReady(admin: ClusterAdmin, member: AdminMember): Promise<void> {
  for (let reported = false; ; ) {
    try {
      await admin.promote(member.id);
      return;
    } catch (error) {
      // It may have promoted itself.
      if (hasCode(error, "NOT_A_LEARNER")) return;
      if (!hasCode(error, "LEARNER_NOT_READY") && !hasCode(error, "NOT_ENOUGH_STARTED")) throw error;
    }
    if (!reported) say("Waiting until it has started and caught up (Ctrl-C leaves it a learner) ...");
    reported = true;
    await delay(LOOK_MS);
  }
}

/** Prints the flags to start the new member with, and with --promote waits until it is a voter. */
async function welcome(
  admin: ClusterAdmin,
  [member, name]: readonly [AdminMember, string],
  flags: Omit<AddFlags, "newPeerUrls">,
): Promise<void> {
  if (flags.output !== "plain") print(await renderValue(member, flags.output));
  else {
    const lines = newMemberFlags({ ...member, name }, await admin.members());
    const kind = flags.voter ? "a voter" : "a learner: it votes once it is promoted";
    say(`Member ${member.id.toString(16)} was added as ${kind}.`);
    say("Start it with the cluster's certificates, an otherwise empty data directory, and:");
    say("");
    say(`  ${lines.join(" \\\n  ")}`);
    say("");
  }
  if (!flags.promote || flags.voter) return;
  await promoteWhenReady(admin, member);
  say(`${name} has caught up and votes now.`);
}

function listCommand(): Command {
  return withAdminFlags(new Command("list").description("list the members"))
    .addOption(outputOption("table"))
    .action((flags: OutputFlags) =>
      within(flags, async (admin) => {
        const members = await admin.members();
        await printOutput(members, flags.output, () => renderMembers(members));
      }),
    );
}

function addCommand(): Command {
  return withAdminFlags(new Command("add").description("add a member, as a learner that does not vote yet"))
    .argument("<name>", "the name that it will be started with")
    .requiredOption("--new-peer-urls <urls>", "peer URLs of the new member", urlList)
    .option("--voter", "add it as a voter; a quorum of the enlarged cluster must then be up", false)
    .option("--promote", "wait until it has started and caught up, and promote it", false)
    .addOption(outputOption("text"))
    .action((name: string, flags: AddFlags) =>
      within(flags, async (admin) => {
        const member = await admin.add(flags.newPeerUrls, !flags.voter);
        await welcome(admin, [member, name], flags);
      }),
    );
}

function removeCommand(): Command {
  return withAdminFlags(new Command("remove").description("remove a member; its ID can't be reused"))
    .argument("<member>", "member name or ID")
    .action((text: string, flags: AdminFlags) =>
      within(flags, async (admin) => {
        const member = findMember(await admin.members(), text);
        await admin.remove(member.id);
        say(`Member ${shown(member)} was removed.`);
      }),
    );
}

function replaceCommand(): Command {
  return withAdminFlags(
    new Command("replace").description("replace a member that is dead or has lost its data"),
  )
    .argument("<member>", "name or ID of the old member")
    .argument("[name]", "name of the new member (default: the old member's)")
    .option("--new-peer-urls <urls>", "peer URLs of the new member (default: the old member's)", urlList)
    .option("--voter", "add it as a voter", false)
    .option("--promote", "wait until it has started and caught up, and promote it", false)
    .addOption(outputOption("text"))
    .action((text: string, name: string | undefined, flags: Partial<AddFlags> & AddFlags) =>
      within(flags, async (admin) => {
        const layout = name === undefined || name === text ? await findLocalLayout(flags) : undefined;
        if (layout && flags.newPeerUrls) {
          const why = 'the members of "quorate cluster" keep their ports';
          throw new CodedError("BAD_FLAGS", `--new-peer-urls can't be used here, ${why}: leave it out`);
        }
        if (layout) return replaceLocal(admin, layout, text);
        const member = findMember(await admin.members(), text);
        const added = await admin.replace(member.id, flags.newPeerUrls ?? member.peerUrls, !flags.voter);
        if (flags.output === "plain") say(`Member ${shown(member)} was removed.`);
        const successor = member.isArbiter ? { ...added, isArbiter: true } : added;
        await welcome(admin, [successor, name ?? (member.name || "NAME")], flags);
      }),
    );
}

/** For a local cluster, the running `quorate cluster` starts the new member. */
async function replaceLocal(admin: ClusterAdmin, layout: ClusterLayout, name: string): Promise<void> {
  const { replaceLocalMember } = await import("@quorate/local-cluster/replace-local-member");
  const { giveStartOrder } = await import("@quorate/local-cluster/start-order");
  const { member, aside } = await replaceLocalMember(layout, name, admin);
  if (aside) say(`What is left of its data was moved to ${aside}.`);
  await giveStartOrder(layout);
  say(`${name} starts empty and gets its data from the others (Ctrl-C does not stop that) ...`);
  for (;;) {
    const now = (await admin.members()).find(({ id }) => id === member.id);
    if (!now) throw new CodedError("MEMBER_NOT_FOUND", `${name} was removed meanwhile`);
    if (now.name !== "" && !now.isLearner) break;
    await delay(LOOK_MS);
  }
  say(`${name} has caught up and votes.`);
}

function promoteCommand(): Command {
  return withAdminFlags(new Command("promote").description("promote a learner that has caught up"))
    .argument("<member>", "member name or ID")
    .option("--wait", "wait until it has caught up", false)
    .action((text: string, flags: AdminFlags & { readonly wait: boolean }) =>
      within(flags, async (admin) => {
        const member = findMember(await admin.members(), text);
        if (flags.wait) await promoteWhenReady(admin, member);
        else await admin.promote(member.id);
        say(`Member ${shown(member)} votes now.`);
      }),
    );
}

function updateCommand(): Command {
  return withAdminFlags(new Command("update").description("change the peer URLs of a member"))
    .argument("<member>", "member name or ID")
    .requiredOption("--new-peer-urls <urls>", "the member's new peer URLs", urlList)
    .action((text: string, flags: AddFlags) =>
      within(flags, async (admin) => {
        const member = findMember(await admin.members(), text);
        await admin.update(member.id, flags.newPeerUrls);
        say(`Member ${shown(member)} is reached at ${flags.newPeerUrls.join(", ")} now.`);
      }),
    );
}

function moveLeaderCommand(): Command {
  return withAdminFlags(new Command("move-leader").description("transfer the leadership"))
    .argument("<member>", "name or ID of the new leader")
    .action((text: string, flags: AdminFlags) =>
      within(flags, async (admin) => {
        const member = findMember(await admin.members(), text);
        await admin.moveLeader(member.id);
        say(`Member ${shown(member)} leads now.`);
      }),
    );
}

/** The command with its verbs. */
export function memberCommand(): Command {
  const command = new Command("member").description("list, add, remove and promote members of the cluster");
  for (const verb of [
    listCommand(),
    inviteCommand(),
    addCommand(),
    removeCommand(),
    replaceCommand(),
    promoteCommand(),
    updateCommand(),
    moveLeaderCommand(),
  ])
    command.addCommand(verb);
  return command;
}
