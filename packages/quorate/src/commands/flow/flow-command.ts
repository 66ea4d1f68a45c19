/** `quorate flow`: the state of API Priority and Fairness (APF), and how a request is classified. */

import { setTimeout as delay } from "node:timers/promises";
import { CodedError } from "@quorate/base";
import type { FlowAttributes, FlowUser, RehearsedFlow } from "@quorate/flow";
import { untilAskedToStop } from "@quorate/host/stop-signals";
import { integer, list } from "@quorate/server/flag-values";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { renderTable } from "../../terminal/render-table.ts";
import { type ClusterFlags, clusterOf, withClusterFlags } from "../cluster-flags.ts";

interface ShowFlags extends ClusterFlags {
  readonly watch: boolean;
  readonly output: OutputForm;
}

interface ExplainFlags extends ClusterFlags {
  readonly user?: string;
  readonly group: string[];
  readonly verb: string;
  readonly resource?: string;
  readonly namespace: string;
  readonly path?: string;
  readonly config?: string[];
  readonly auditLog?: string;
  readonly seats: number;
  readonly output: OutputForm;
}

const LOOK_MS = 1_000;
const DEFAULT_SEATS = 600;
const ACCOUNT = /^system:serviceaccount:([^:]+):[^:]+$/;
/** Puts the cursor at the top and clears what is below. */
const CLEAR = "\x1b[H\x1b[J";

/** Calls `work` with a signal that Ctrl-C, or a reader that has gone, raises; resolves if it was raised. */
async function untilStopped(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const stopping = untilAskedToStop();
  const controller = new AbortController();
  void stopping.asked.then(() => controller.abort());
  process.stdout.once("error", () => controller.abort());
  try {
    await work(controller.signal);
  } catch (error) {
    if (!controller.signal.aborted) throw error;
  } finally {
    stopping.close();
  }
}

async function show(flags: ShowFlags): Promise<void> {
  const { watch, output } = flags;
  const cluster = await clusterOf(flags);
  const { requireResponse } = await import("../query-members.ts");
  const { readMemberFlows } = await import("./member-flows.ts");
  const { renderFlows } = await import("./render-flows.ts");
  await untilStopped(async (signal) => {
    for (;;) {
      const members = await readMemberFlows(cluster, signal);
      if (!watch) requireResponse(members);
      if (watch && output === "plain" && process.stdout.isTTY) process.stdout.write(CLEAR);
      await printOutput(members, output, () => renderFlows(members));
      if (members.every(({ views }) => views.length === 0)) process.exitCode = 1;
      if (!watch) return;
      await delay(LOOK_MS, undefined, { signal });
    }
  });
}

/** With the groups that every such user is in. */
function userOf(name: string, groups: readonly string[]): FlowUser {
  if (name === "system:anonymous") return { name, groups: ["system:unauthenticated", ...groups] };
  const namespace = ACCOUNT.exec(name)?.[1];
  const ofAccounts = namespace ? ["system:serviceaccounts", `system:serviceaccounts:${namespace}`] : [];
  return { name, groups: [...new Set([...groups, ...ofAccounts, "system:authenticated"])] };
}

/** `deployments.apps/status` as flow schemas see it. */
function wantedOf({ verb, resource = "", namespace, path }: ExplainFlags): FlowAttributes {
  const [name = "", subresource = ""] = resource.split("/");
  const dot = name.indexOf(".");
  return {
    isResource: path === undefined,
    verb,
    group: dot < 0 ? "" : name.slice(dot + 1),
    resource: dot < 0 ? name : name.slice(0, dot),
    subresource,
    namespace,
    path: path ?? "",
  };
}

async function explain(flags: ExplainFlags): Promise<void> {
  const { user, resource, path, auditLog, config = [], seats, output } = flags;
  if (auditLog !== undefined) {
    await rehearseLog(flags, auditLog);
    return;
  }
  if (user === undefined) throw new CodedError("BAD_FLAGS", "--user is needed, or --audit-log");
  if ((resource === undefined) === (path === undefined)) {
    throw new CodedError("BAD_FLAGS", "give --resource (like pods or deployments.apps), or --path");
  }
  const { readClusterFlows } = await import("./member-flows.ts");
  const { readFlowObjects } = await import("./flow-objects.ts");
  const { explainRequest, renderExplained } = await import("./explain-request.ts");
  await untilStopped(async (signal) => {
    const configuration = await readClusterFlows(
      await clusterOf(flags),
      await readFlowObjects(config),
      signal,
    );
    const explained = explainRequest(configuration, seats, userOf(user, flags.group), wantedOf(flags));
    await printOutput(explained, output, () => renderExplained(explained));
  });
}

async function rehearseLog(flags: ExplainFlags, log: string): Promise<void> {
  const { config = [], seats, output } = flags;
  const { readClusterFlows } = await import("./member-flows.ts");
  const { readFlowObjects } = await import("./flow-objects.ts");
  const { readRecordedRequests } = await import("./recorded-requests.ts");
  const { rehearse } = await import("@quorate/flow");
  await untilStopped(async (signal) => {
    const changed = await readFlowObjects(config);
    const requests = await readRecordedRequests(log);
    const now = rehearse(requests, await readClusterFlows(await clusterOf(flags), [], signal), seats);
    if (changed.length === 0) {
      await printOutput({ now }, output, () => renderRehearsed([["", now]]));
      return;
    }
    const then = rehearse(requests, await readClusterFlows(await clusterOf(flags), changed, signal), seats);
    await printOutput({ now, then }, output, () =>
      renderRehearsed([
        ["as it is", now],
        ["with --config", then],
      ]),
    );
  });
}

function renderRehearsed(sides: readonly (readonly [string, readonly RehearsedFlow[]])[]): string {
  const hasSides = sides.length > 1;
  const heading = ["FLOW SCHEMA", "LEVEL", "REQUESTS", "WAITED", "P99 WAIT", "LONGEST", "REFUSED"];
  return renderTable([
    [...(hasSides ? ["CONFIGURATION"] : []), ...heading],
    ...sides.flatMap(([side, flows]) =>
      flows.map((flow) => [
        ...(hasSides ? [side] : []),
        flow.schema,
        flow.level,
        ...[flow.requests, flow.waited].map(String),
        ...[flow.p99WaitMs, flow.longestWaitMs].map((ms) => `${Math.round(ms)} ms`),
        String(flow.refused),
      ]),
    ),
  ]);
}

function explainCommand(): Command {
  return (
    withClusterFlags(new Command("explain"))
      .description("show the FlowSchema and priority level of a request, or simulate APF on an audit log")
      .option("--user <name>", "the requesting user, like jane or system:serviceaccount:default:web")
      .option("--group <names>", "groups that the user is in", list, [])
      .option("--verb <verb>", "get, list, watch, create, update, patch, delete", "get")
      .option("--resource <name>", "like pods, pods/log or deployments.apps")
      .option("-n, --namespace <name>", "namespace (default: all namespaces, or cluster-scoped)", "")
      .option("--path <path>", "a non-resource path instead of a resource, like /healthz")
      .option("--config <files>", "FlowSchemas and priority levels that override the cluster's", list)
      .option("--audit-log <file>", "replay the requests of this audit log in simulated time")
      .option("--seats <number>", "seats that all levels share", integer(1), DEFAULT_SEATS)
      .addOption(outputOption("text"))
      // Options that the command above has too are read there.
      .action((_flags: ExplainFlags, command: Command) => explain(command.optsWithGlobals<ExplainFlags>()))
  );
}

/** The command with its subcommand. */
export function flowCommand(): Command {
  return withClusterFlags(new Command("flow"))
    .description("show API Priority and Fairness (APF): seats, queues and the heaviest clients")
    .option("-w, --watch", "refresh every second, until Ctrl-C", false)
    .addOption(outputOption("table"))
    .action(show)
    .addCommand(explainCommand());
}
