/**
 * `/debug/pprof` and `/debug/flags`, independent of the transport: the API's port serves them after
 * authorization, the debug socket to whoever can open it.
 */
import type { HostResponse } from "../endpoints/host-routes.ts";
import { PLAIN_TEXT } from "../response/page-not-found.ts";
import { encodePprof, type Profile } from "./encode-pprof.ts";
import { allocationProfile, cpuProfile, heapProfile, type SamplingTime } from "./take-profile.ts";

/** Sets the log verbosity, as `-v` does. */
export type SetVerbosity = (verbosity: number) => void | Promise<void>;

/** A request for one of the paths. */
export interface DebugRequest {
  readonly method: string;
  readonly path: string;
  /** The query parameter; "" if absent. */
  readonly seconds: string;
  readonly readBody: () => Promise<string>;
  /** Aborted when the client has gone. */
  readonly signal: AbortSignal;
}

const DEFAULT_SECONDS = 30;
/** Bound: V8 holds every sample until the profile ends. */
const SECONDS_MAX = 3_600;
const PROFILES = `profile?seconds=30   CPU time by stack
allocs?seconds=30    memory allocated in that time, by stack
heap?seconds=30      memory allocated in that time and still in use, by stack
heap                 all memory in use, by heap space
cmdline              the command line
`;
const GO_ONLY: ReadonlySet<string> = new Set([
  "block",
  "goroutine",
  "mutex",
  "threadcreate",
  "trace",
  "symbol",
]);

/** Bound: the samplers that are running; V8 has one of each for a thread. */
const sampling = new Set<"cpu" | "heap">();

const text = (status: number, body: string): HostResponse => ({ status, type: PLAIN_TEXT, body });

/** `setVerbosity` is absent where the host has no log level. */
export function serveDebugPath(
  request: DebugRequest,
  setVerbosity: SetVerbosity | undefined,
): HostResponse | Promise<HostResponse> {
  const { path } = request;
  if (path === "/debug/pprof") return { ...text(302, "Found\n"), headers: { location: "/debug/pprof/" } };
  if (path.startsWith("/debug/pprof/")) return servePprof(path.slice("/debug/pprof/".length), request);
  if (path === "/debug/flags" || path === "/debug/flags/") return text(200, setVerbosity ? "v\n" : "");
  if (path === "/debug/flags/v" && setVerbosity) return putVerbosity(request, setVerbosity);
  return text(404, "404 page not found\n");
}

async function putVerbosity({ method, readBody }: DebugRequest, set: SetVerbosity): Promise<HostResponse> {
  if (method !== "PUT") return text(406, "unsupported http method\n");
  const value = (await readBody()).trim();
  if (!/^\d{1,9}$/.test(value)) return text(400, "the body must be a verbosity: a whole number like 4\n");
  await set(Number(value));
  return text(200, `successfully set klog.logging.verbosity to ${value}\n`);
}

function servePprof(name: string, request: DebugRequest): HostResponse | Promise<HostResponse> {
  if (name === "") return text(200, PROFILES);
  if (name === "cmdline") return text(200, process.argv.join("\0"));
  if (name === "profile") return sampled("cpu", request, cpuProfile);
  if (name === "allocs") return sampled("heap", request, (time) => allocationProfile(time, "alloc_space"));
  if (name === "heap" && request.seconds === "") return download(heapProfile());
  if (name === "heap") return sampled("heap", request, (time) => allocationProfile(time, "inuse_space"));
  return failure(
    404,
    GO_ONLY.has(name) ? `Unknown profile: only Go's runtime has ${name}` : "Unknown profile",
  );
}

async function sampled(
  sampler: "cpu" | "heap",
  { seconds: given, signal }: DebugRequest,
  take: (time: SamplingTime) => Promise<Profile>,
): Promise<HostResponse> {
  const seconds = given === "" ? DEFAULT_SECONDS : Number(given);
  if (!Number.isInteger(seconds) || seconds < 1 || seconds > SECONDS_MAX) {
    return failure(400, `invalid value for "seconds": it must be a whole number from 1 to ${SECONDS_MAX}`);
  }
  if (sampling.has(sampler)) return failure(500, `${sampler} profiling already in use: try again later`);
  sampling.add(sampler);
  try {
    return await download(await take({ seconds, signal }));
  } finally {
    sampling.delete(sampler);
  }
}

async function download(profile: Profile): Promise<HostResponse> {
  const headers = { "content-disposition": 'attachment; filename="profile"' };
  return { type: "application/octet-stream", body: await encodePprof(profile), headers };
}

/** Compat: with this header `go tool pprof` prints the body. */
function failure(status: number, message: string): HostResponse {
  return { ...text(status, `${message}\n`), headers: { "x-go-pprof": "1" } };
}
