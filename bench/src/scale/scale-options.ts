/** The command line of `npm run scale`. */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { positive } from "../positive.ts";
import { FULL_LIST_ROWS, ROWS } from "./row-table.ts";

/** The text of --help. */
export const HELP = `npm run scale -- [rows|envelope|storm|churn] [options]

  rows       server CPU per operation, beside kube-apiserver and etcd (the default; 500 nodes, 10000 pods)
  envelope   latency, memory and restart of one member under steady load (5000 nodes, 150000 pods)
  storm      three members, of which the leader is killed (1000 nodes, 30000 pods)
  churn      memory, disk and latency of one member over a long time (1000 nodes, 30000 pods)

  --nodes N           nodes; each has a connection, 18 watches and one agent pod
  --pods N            pods, besides the agents
  --clients N         requests at a time (default 32)
  --member-arg=FLAG   a further flag for Quorate, like --member-arg=--api-workers=2; may be repeated
  --json FILE         also write the figures as JSON
  --client FILE       a prebuilt bench/reference/apiserver/scale (default: build it, which needs Go)
  --profile NAME      V8 CPU profile of every thread during one row, or "steady" or "reconnect" in envelope
  --profile-dir DIR   where the profiles go (default bench/results/scale-profile)

rows:
  --only ROWS         of ${ROWS.map(({ name }) => name).join(",")}
  --without-peer      Quorate alone
  --operations N      lease renewals and gets; a third as many Events and node patches,
                      a fortieth as many Service changes (default: --pods, at most 10000)
  --service-bytes N   size of an annotation that each Service change sets (default: none)
  --rounds N          measurements of each list row (default 3)

envelope, storm, churn:
  --rate N            pod changes a second (default 100)
  --service-rate N    Service changes a second, spread over 2N Services that every node watches
                      (default: none)
  --seconds N         steady load (envelope 120, storm 45), or one interval of churn (60)
  --list-seconds N    time between full lists (default 30; not in storm)
  --lists ROWS        the full lists, which take turns (default list-gzip,list; not in storm)
  --data DIR          keep the filled data directory there, and reuse it when it exists
  --minutes N         of churn (default 60)
`;

const STEADY_FLAGS = ["rate", "service-rate", "seconds", "data"];
const COMMANDS = {
  rows: {
    nodes: 500,
    pods: 10_000,
    seconds: 1,
    flags: ["only", "without-peer", "operations", "service-bytes", "rounds", "profile"],
  },
  envelope: {
    nodes: 5_000,
    pods: 150_000,
    seconds: 120,
    flags: [...STEADY_FLAGS, "list-seconds", "lists", "profile"],
  },
  storm: { nodes: 1_000, pods: 30_000, seconds: 45, flags: STEADY_FLAGS },
  churn: {
    nodes: 1_000,
    pods: 30_000,
    seconds: 60,
    flags: [...STEADY_FLAGS, "list-seconds", "lists", "minutes"],
  },
};

const TEXT = { type: "string" } as const;
const FLAGS = {
  ...{ nodes: TEXT, pods: TEXT, clients: TEXT, json: TEXT, client: TEXT, profile: TEXT, "profile-dir": TEXT },
  ...{ only: TEXT, operations: TEXT, rounds: TEXT, "service-rate": TEXT, "service-bytes": TEXT },
  ...{ rate: TEXT, seconds: TEXT, "list-seconds": TEXT, lists: TEXT, data: TEXT, minutes: TEXT },
  "member-arg": { type: "string", multiple: true },
  "without-peer": { type: "boolean" },
  help: { type: "boolean", short: "h" },
} as const;

/** What the command line asks for. */
export type ScaleOptions = NonNullable<ReturnType<typeof parseScaleOptions>>;

function commandOf(words: readonly string[], flags: readonly string[]): keyof typeof COMMANDS {
  const name = words.join(" ") || "rows";
  if (!Object.hasOwn(COMMANDS, name))
    throw new Error(`unknown command "${name}": use one of ${Object.keys(COMMANDS).join(", ")}`);
  const command = name as keyof typeof COMMANDS;
  const special = Object.values(COMMANDS).flatMap((one) => one.flags);
  const foreign = flags.find((flag) => special.includes(flag) && !COMMANDS[command].flags.includes(flag));
  if (foreign) throw new Error(`--${foreign} has no effect on ${command}: leave it out`);
  return command;
}

function checkNames(flag: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`--${flag} takes ${known.join(", ")}, not "${unknown}"`);
}

/** Undefined for --help; throws an Error of one line. */
export function parseScaleOptions(args: string[]) {
  const { values, positionals } = parseArgs({ args, options: FLAGS, allowPositionals: true });
  if (values.help) return undefined;
  const command = commandOf(positionals, Object.keys(values));
  const defaults = COMMANDS[command];
  const number = (flag: keyof typeof FLAGS, usual: number) => positive(String(values[flag] ?? usual), flag);
  const allRows = ROWS.map(({ name }) => name);
  const only = values.only?.split(",") ?? allRows;
  checkNames("only", only, allRows);
  // client-go asks for gzip, unless it is told not to.
  const lists = (values.lists ?? "list-gzip,list").split(",");
  const fullLists = FULL_LIST_ROWS.map(({ name }) => name);
  checkNames("lists", lists, fullLists);
  const { profile } = values;
  if (profile !== undefined)
    checkNames("profile", [profile], command === "rows" ? only : ["steady", "reconnect"]);
  else if (values["profile-dir"]) throw new Error("--profile-dir has no effect without --profile");
  if (values["service-bytes"] && !only.includes("service"))
    throw new Error("--service-bytes has no effect without the row service");
  const pods = number("pods", defaults.pods);
  return {
    command,
    nodes: number("nodes", defaults.nodes),
    pods,
    clients: number("clients", 32),
    memberArgs: values["member-arg"] ?? [],
    json: values.json,
    client: values.client,
    profile,
    profileDirectory: resolve(values["profile-dir"] ?? "bench/results/scale-profile"),
    only,
    withPeer: !values["without-peer"],
    operations: number("operations", Math.min(pods, 10_000)),
    rounds: number("rounds", 3),
    rate: number("rate", 100),
    serviceRate: values["service-rate"] === undefined ? 0 : number("service-rate", 0),
    serviceBytes: values["service-bytes"] === undefined ? 0 : number("service-bytes", 0),
    seconds: number("seconds", defaults.seconds),
    listSeconds: number("list-seconds", 30),
    lists,
    data: values.data,
    minutes: number("minutes", 60),
  };
}
