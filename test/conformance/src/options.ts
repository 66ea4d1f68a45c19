/** The command line of `npm run conformance`. */
import { Command, InvalidArgumentError, Option } from "commander";
import type { Server } from "./cluster/control-plane.ts";
import type { Selection } from "./suite/selection.ts";

/** See `--help`. */
export interface Options extends Selection {
  readonly server: Server;
  readonly results?: string;
  readonly programs: readonly string[];
  readonly quorate?: string;
  readonly parallel: number;
  readonly attempts: number;
  readonly killMembers?: boolean;
  readonly report?: boolean;
  readonly clusterOnly?: boolean;
  readonly idle?: number;
}

function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch {
    throw new InvalidArgumentError("Give a regular expression, like 'sig-apps|\\[Serial\\]'.");
  }
}

function parsePart(text: string): Selection["part"] {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count) throw new InvalidArgumentError("Give K/N with K from 1 to N, like 2/10.");
  return { index, count };
}

function atLeast(least: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= least) return Number(text);
    throw new InvalidArgumentError(`Give a whole number of at least ${least}.`);
  };
}

/** Exits with a message if the arguments are invalid. */
export function parseOptions(argv: readonly string[]): Options {
  const append = (value: string, values: string[]) => [...values, value];
  const server = new Option("--server <name>", "the control plane; kube-apiserver runs with etcd");
  return new Command("npm run conformance --")
    .description("Runs Kubernetes' conformance tests on three members and two real nodes. Needs root.")
    .addOption(server.choices(["quorate", "kube-apiserver"]).default("quorate"))
    .option("--focus <regexp>", "only the tests whose names match", parsePattern)
    .option("--skip <regexp>", "not the tests whose names match", parsePattern)
    .option("--part <k/n>", "only every nth test, from the kth on", parsePart)
    .option("--results <folder>", "results and logs; tests that have passed there are not run again")
    .option("--parallel <number>", "tests that run at once, unless they are [Serial]", atLeast(2), 8)
    .option("--attempts <number>", "how often a test that fails is run", atLeast(1), 2)
    .option("--kill-members", "kill a member every minute, and start it again 10 s later")
    .option("--programs <folder>", "has Go programs that need not be built; may be repeated", append, [])
    .option("--quorate <file>", "the quorate executable (default: this checkout's)")
    .option("--report", "print the results so far, and run nothing")
    .option("--cluster-only", "start the cluster without tests, until Ctrl-C")
    .option("--idle <minutes>", "run no tests, and count what the idle cluster writes", atLeast(1))
    .parse(argv)
    .opts<Options>();
}
