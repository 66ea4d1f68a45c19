/**
 * The join protocol, on the peer port under its own TLS server name: one line of JSON each way.
 * `{"op":"ca"}` gets the peer CA bundle; `{"op":"join"}` goes only to a server that the pinned CA verifies.
 */
import type { Socket } from "node:net";
import { CodedError } from "@quorate/base";
import type { SharedKeys } from "@quorate/cluster-pki/pki-folder";

/** What a joining machine sends. */
export interface JoinRequest {
  readonly op: "join";
  /** Of the token. */
  readonly id: string;
  readonly secret: string;
  /** The machine's own secret, which identifies a repeated attempt. */
  readonly claim: string;
  readonly name: string;
  readonly isArbiter: boolean;
  readonly peerUrls: readonly string[];
  /** The names of the flags that it was given. */
  readonly givenFlags: readonly string[];
}

/** What it gets. */
export interface JoinResponse {
  readonly keys: SharedKeys;
  readonly initialCluster: string;
}

/** A response line. */
export type JoinOutcome = { readonly result: unknown } | { readonly code: string; readonly message: string };

const LINE_LENGTH_MAX = 64 * 1024;
/** Bound: the whole life of a connection. */
const CONNECTION_MS = 30_000;

/** Reads one line of JSON. Rejects with UNAVAILABLE if the connection ends first, or the line is none. */
export function readJsonLine(socket: Socket): Promise<unknown> {
  return new Promise((resolve, reject) => {
    let text = "";
    const fail = (why: string): void => {
      reject(new CodedError("UNAVAILABLE", why));
      socket.destroy();
    };
    const timer = setTimeout(() => fail("no response"), CONNECTION_MS).unref();
    socket.on("error", (error) => fail(error.message));
    socket.on("close", () => {
      clearTimeout(timer);
      fail("it closed the connection");
    });
    socket.setEncoding("utf8").on("data", (chunk: string) => {
      text += chunk;
      if (text.length > LINE_LENGTH_MAX) return fail("the message is too long");
      if (!chunk.includes("\n")) return;
      try {
        resolve(JSON.parse(text));
      } catch {
        fail("it is not a peer port of Quorate");
      }
    });
  });
}
