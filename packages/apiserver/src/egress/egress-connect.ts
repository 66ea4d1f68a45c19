/** Builds the dial function for the egress selector's proxy. */

import { connectByHttp } from "@quorate/webhook";
import type { Connect } from "../proxy/backend-pool.ts";
import { connectByGrpc } from "./connect-by-grpc.ts";
import type { EgressSettings } from "./egress-settings.ts";

/** Undefined where there is no proxy. */
export function egressConnect(settings: EgressSettings | undefined): Connect | undefined {
  if (settings === undefined) return undefined;
  return settings.protocol === "GRPC" ? connectByGrpc(settings.at) : connectByHttp(settings.at, "127.0.0.1");
}
