/**
 * A system under test: endpoints with an admin's credentials, and the processes whose CPU and memory count.
 */
import type { Credentials, Job, JobResult, Surface } from "./client/job.ts";

/** Which of the two sides a target is. */
export type Side = "quorate" | "reference";

/** A running system; `stop` ends its processes and removes its data. */
export interface Target {
  readonly name: Side;
  readonly surface: Surface;
  readonly members: number;
  /** `https://127.0.0.1:port`, one a member. */
  readonly endpoints: readonly string[];
  readonly credentials: Credentials;
  /** Of the user `bench-user`, whom roles let in; of targets with an API. */
  readonly user?: Credentials;
  /** Where each process serves its metrics; the same credentials. */
  readonly metricsUrls: readonly string[];
  /** Where their data lies, on one file system. */
  readonly dataDirectory: string;
  /** Roots of the process trees that count as the server. */
  readonly pids: readonly number[];
  /** Seconds from the start of the processes until every member was ready. */
  readonly readySeconds: number;
  /** Carries out a job within the target's own process, where the surface is `embedded`. */
  runJob?(job: Job, start: () => Promise<void>): Promise<JobResult>;
  stop(): Promise<void>;
}
