/** Builds the dial function for the egress selector's proxy. */

import { connectByHttp } from "@quorate/webhook";
import type { Connect } from "../proxy/backend-pool.ts";
import type { EgressSettings } from "./egress-settings.ts";

/** Undefined where there is no proxy. */
export function egressConnect(settings: EgressSettings | undefined): Connect | undefined {
  if (settings === undefined) return undefined;
  if (settings.protocol !== "GRPC") return connectByHttp(settings.at, "127.0.0.1");
  return async (host, port) => (await import("./connect-by-grpc.ts")).connectByGrpc(settings.at, host, port);
}
