/** The flags of `quorate serve` that an arbiter has too. This file loads nothing of the API server. */
import { ETCD_DEFAULTS } from "@quorate/base";
import type { Command } from "commander";
import type { FlagRow } from "./flag-rows.ts";
import { boolean, integer, oneOf, urlList } from "./flag-values.ts";

/** The parsed `JOIN_FLAGS`. */
export interface JoinFlags {
  readonly join?: string[];
  readonly joinToken?: string;
  readonly arbiter?: boolean;
}

/** With etcd's names. */
export const MEMBER_FLAGS: readonly FlagRow[] = [
  ["--name <name>", "name of this member", undefined, "default"],
  ["--data-dir <folder>", "directory of the WAL and the state (default: <name>.quorate)"],
  [
    "--initial-cluster <list>",
    "members of a new cluster, like m1=https://10.0.0.1:2380 (default: only this one)",
  ],
  ["--initial-cluster-state <state>", "new or existing", oneOf("new", "existing"), "new"],
  [
    "--promote-when-ready [boolean]",
    "after joining as a learner, promote this member once it has caught up",
    boolean,
    true,
  ],
  ["--initial-cluster-token <token>", "token that makes the cluster ID unique", undefined, "etcd-cluster"],
  ["--listen-peer-urls <urls>", "URLs to listen on for peer traffic", urlList, ["https://127.0.0.1:2380"]],
  ["--initial-advertise-peer-urls <urls>", "peer URLs to advertise (default: --listen-peer-urls)", urlList],
  [
    "--peer-cert-file <file>",
    "certificate for mTLS between members (default: generated in the data directory)",
  ],
  ["--peer-key-file <file>", "private key of --peer-cert-file"],
  ["--peer-trusted-ca-file <file>", "CA bundle that verifies peer certificates"],
  ["--listen-client-urls <urls>", "URLs to listen on for etcd clients (default: none)", urlList],
  ["--advertise-client-urls <urls>", "client URLs to advertise (default: --listen-client-urls)", urlList],
  ["--cert-file <file>", "serving certificate for etcd clients (default: the peer certificate)"],
  ["--key-file <file>", "private key of --cert-file"],
  ["--trusted-ca-file <file>", "CA bundle that verifies etcd clients (default: the peer CA)"],
  [
    "--client-cert-auth [boolean]",
    "require mTLS of etcd clients, which can read every Secret",
    boolean,
    true,
  ],
  [
    "--heartbeat-interval <ms>",
    "interval between the leader's heartbeats",
    integer(10, 60_000),
    ETCD_DEFAULTS.heartbeatMs,
  ],
  [
    "--election-timeout <ms>",
    "time without a heartbeat that starts a leader election (default: adaptive, 350 to 1000)",
    integer(50, 50_000),
  ],
  ["--snapshot-count <entries>", "applied entries between Raft log truncations", integer(100), 10_000],
  ["--quota-backend-bytes <bytes>", "storage quota; above it puts are rejected (0: 8 GiB)", integer(0), 0],
];

/** Quorate's own. */
export const JOIN_FLAGS: readonly FlagRow[] = [
  ["--join <urls>", "peer URLs of the cluster to join; quorate member invite prints them", urlList],
  ["--join-token <token>", "token of quorate member invite; not needed once this member has joined"],
  ["--arbiter", "vote, but serve no clients and transfer the leadership at once"],
];

/** Of the member's own log. */
export const LOG_FLAGS: readonly FlagRow[] = [
  ["--logging-format <form>", "json or text (default: text at a terminal, else json)", oneOf("json", "text")],
  ["--log-level <level>", "debug, info, warn or error", oneOf("debug", "info", "warn", "error")],
  ["-v, --v <number>", "log verbosity as in kube-apiserver: 4 and above is debug", integer(0)],
];

/** The names of the flags on the command line, like `--name`. */
export function givenFlagsOf(command: Command): string[] {
  const given = command.options.filter((one) => command.getOptionValueSource(one.attributeName()) === "cli");
  return given.flatMap(({ long }) => long ?? []);
}
