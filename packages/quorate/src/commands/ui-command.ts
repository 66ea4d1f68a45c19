/** `quorate ui`: prints a one-time login link for the live page of a cluster. */

import { setTimeout as pause } from "node:timers/promises";
import { formatDuration } from "@quorate/object";
import { READ_ONLY_ROLE } from "@quorate/server/default-role";
import { duration } from "@quorate/server/flag-values";
import { Command, Option } from "commander";
import { type ClusterFlags, withClusterFlags } from "./cluster-flags.ts";

const LASTS_MS = 8 * 3_600_000;
/** Bound: the member of the kubeconfig may be down. */
const LINK_WAIT_MS = 10_000;

interface UiFlags extends ClusterFlags {
  readonly role: string;
  readonly lasts: number;
}

async function printLink(flags: UiFlags): Promise<void> {
  const { loginLinkBy } = await import("@quorate/server/make-login-link");
  const link = await loginLinkBy(flags, flags.role, flags.lasts);
  process.stdout.write(
    `${link}\n\nIt works once, within ten minutes. Browsers warn of the cluster's own CA:\n` +
      "its certificate is the certificate-authority-data of the kubeconfig.\n",
  );
}

/** A link for the user who started the cluster. Safety: only on a terminal, since logs have many readers. */
export async function linkForTerminal(kubeconfig: string): Promise<string | undefined> {
  if (!process.stdout.isTTY) return undefined;
  const { loginLinkBy } = await import("@quorate/server/make-login-link");
  const link = loginLinkBy({ kubeconfig }, READ_ONLY_ROLE, LASTS_MS).catch(() => undefined);
  return Promise.race([link, pause(LINK_WAIT_MS, undefined, { ref: false })]);
}

/** The command. */
export function uiCommand(): Command {
  return withClusterFlags(new Command("ui"))
    .description("print a one-time login link for the cluster's live page")
    .option(
      "--role <name>",
      "cluster role of the page's token; the default reads all but Secrets",
      READ_ONLY_ROLE,
    )
    .addOption(
      new Option("--lasts <duration>", "how long the browser stays logged in, at least 10m")
        .argParser(duration)
        .default(LASTS_MS, formatDuration(LASTS_MS * 1e6)),
    )
    .action(printLink);
}
