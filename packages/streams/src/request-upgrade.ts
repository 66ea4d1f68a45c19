/** The client side of an HTTP/1.1 protocol upgrade. */
import { type ClientRequest, type IncomingMessage, request as requestPlain } from "node:http";
import { type RequestOptions, request as requestSecure } from "node:https";
import type { Socket } from "node:net";

/** A server's response to an upgrade request. */
export type UpgradeResponse =
  | { readonly isAgreed: true; readonly response: IncomingMessage; readonly socket: Socket }
  /** The body is the caller's to read. */
  | { readonly isAgreed: false; readonly response: IncomingMessage };

/**
 * Resolves with the server's response of any status; rejects if there is none. `options.signal` aborts the
 * attempt. After an upgrade the caller owns the connection.
 */
export function requestUpgrade(
  options: RequestOptions & { readonly isPlain?: boolean },
): Promise<UpgradeResponse> {
  return new Promise((resolve, reject) => {
    const asked: ClientRequest = options.isPlain ? requestPlain(options) : requestSecure(options);
    asked.on("error", reject);
    asked.on("response", (response) => resolve({ isAgreed: false, response }));
    asked.on("upgrade", (response, socket, head) => {
      if (head.length > 0) socket.unshift(head);
      resolve({ isAgreed: true, response, socket });
    });
    asked.end();
  });
}
