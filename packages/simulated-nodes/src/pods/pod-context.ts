/** The dependencies that a node passes to its pods. */
import type { Log } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import type { Isolation } from "../containers/container-root.ts";

/** The same for all pods of a node. */
export interface PodContext {
  readonly api: ApiClient;
  readonly log: Log;
  readonly nodeName: string;
  readonly hostIp: string;
  /** The directory for scratch directories and logs. */
  readonly folder: string;
  readonly isolation: Isolation;
  /** Containers that name a command run it, as processes of the host. */
  readonly runsCommands: boolean;
}
