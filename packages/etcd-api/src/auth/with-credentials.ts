/**
 * The authentication interceptor: verifies a call's token before its handler, which may wait for this member
 * to catch up. Calls without credentials go straight to the handler.
 */
import { hasCode } from "@quorate/base";
import type { RpcCall, ServiceHandlers, StreamHandler, UnaryHandler } from "../rpc/rpc-call.ts";
import type { AccessCheck } from "./access-check.ts";

/** Bound: attempts of a call while auth keeps changing under it. */
const ATTEMPTS_MAX = 3;

/** The handlers of a service, behind the verification of tokens. */
export function withCredentials(access: AccessCheck, handlers: ServiceHandlers): ServiceHandlers {
  const wrapped = Object.entries(handlers).map(([name, handler]) => [
    name,
    handler.kind === "unary" ? wrapUnary(access, handler) : wrapStream(access, handler),
  ]);
  return Object.fromEntries(wrapped);
}

function wrapUnary(access: AccessCheck, handler: UnaryHandler): UnaryHandler {
  const handle = async (request: never, call: RpcCall): Promise<unknown> => {
    await access.verifyToken(call);
    for (let attempt = 1; ; attempt++) {
      const { generation } = access;
      try {
        return await handler.handle(request, call);
      } catch (error) {
        // The state machine rejected a write whose caller came from an outdated auth state, so nothing was
        // written. This member has applied the change by now, and the credentials may well be valid.
        const isOutdated = hasCode(error, "USER_EMPTY") || hasCode(error, "AUTH_OLD_REVISION");
        if (!isOutdated || access.generation === generation || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  };
  return {
    kind: "unary",
    handle: (request, call) =>
      access.hasCredentials(call) ? handle(request, call) : handler.handle(request, call),
  };
}

function wrapStream(access: AccessCheck, handler: StreamHandler): StreamHandler {
  return {
    ...handler,
    handle: async (stream, call) => {
      if (access.hasCredentials(call)) await access.verifyToken(call);
      await handler.handle(stream, call);
    },
  };
}
