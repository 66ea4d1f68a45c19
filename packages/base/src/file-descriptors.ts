/**
 * The process's file descriptors: their limit, how it is shared out, and counters that all threads share.
 *
 *   limit 65,536   ->   100 for files, 3,000 for LevelDB's tables, 1,024 for peers, 61,412 for clients
 *   limit 1,024    ->   100, 204, 128 and 592
 */
import { readFileSync } from "node:fs";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

/** Node's own, the log, snapshot files, listeners, connections to peers and pipes to child processes. */
const FILES = 100;
/** LevelDB keeps a fifth of the limit open at most, and no more than the tables that it does not map. */
const TABLES = { share: 1 / 5, max: 3_000 } as const;
const PEERS = { share: 1 / 8, min: 32, max: 1_024 } as const;
/** A limit that is too low for the reserves still lets an operator in. */
const CLIENTS_MIN = 16;
const SHARED_KEY = "quorate.file-descriptors";

/** What threads share; it survives a structured clone. */
export interface FileDescriptors {
  /** Infinity if the system has none. */
  readonly limit: number;
  /** Connections of clients, and those that their requests cause. */
  readonly clientsMax: number;
  /** Connections that are accepted from other members and from this member's own processes. */
  readonly peersMax: number;
  /** How many of each are open: clients, peers. */
  readonly open: Int32Array;
}

/** Shares out a limit, with counters of their own. */
export function shareOutDescriptors(limit: number): FileDescriptors {
  const tables = Math.min(Math.floor(limit * TABLES.share), TABLES.max);
  const peersMax = Math.min(Math.max(Math.floor(limit * PEERS.share), PEERS.min), PEERS.max);
  const clientsMax = Math.max(limit - FILES - tables - peersMax, CLIENTS_MIN);
  return { limit, clientsMax, peersMax, open: new Int32Array(new SharedArrayBuffer(8)) };
}

/** Those of this process. Worker threads that are started after the first call get the same counters. */
export function processDescriptors(): FileDescriptors {
  const inherited = getEnvironmentData(SHARED_KEY) as FileDescriptors | undefined;
  if (inherited) return inherited;
  const descriptors = shareOutDescriptors(readLimit());
  setEnvironmentData(SHARED_KEY, descriptors);
  return descriptors;
}

/** The soft RLIMIT_NOFILE, which Node has raised to the hard one at its start. */
function readLimit(): number {
  if (process.platform === "win32") return Infinity;
  try {
    return Number(
      /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1] ?? Infinity,
    );
  } catch {
    // Without /proc. A report takes milliseconds, and would look up the names of all sockets.
    Object.assign(process.report, { excludeNetwork: true });
    const report = process.report.getReport() as { userLimits?: { open_files?: { soft: number | string } } };
    return Number(report.userLimits?.open_files?.soft) || Infinity;
  }
}
