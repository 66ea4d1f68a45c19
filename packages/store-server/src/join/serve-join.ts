/** A member's end of a join connection. The client is not authenticated until its token is checked. */
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { join } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import type { Replica } from "@quorate/replica";
import type { PkiSettings } from "../replica/replica-settings.ts";
import { acceptInvitation } from "./invitations.ts";
import { type JoinOutcome, type JoinRequest, readJsonLine } from "./join-protocol.ts";

function isJoinRequest(request: Record<string, unknown>): request is Record<string, unknown> & JoinRequest {
  const areTexts = (list: unknown) => Array.isArray(list) && list.every((one) => typeof one === "string");
  const { op, id, secret, claim, name, isArbiter, peerUrls, givenFlags } = request;
  const lists = [[id, secret, claim, name], peerUrls, givenFlags];
  return op === "join" && typeof isArbiter === "boolean" && lists.every(areTexts);
}

async function respond(line: unknown, replica: Replica | undefined, pki: PkiSettings): Promise<unknown> {
  const request = Object(line) as Record<string, unknown>;
  if (request.op === "ca") return readFile(join(pki.folder, "peer-ca.crt"), "utf8");
  if (!isJoinRequest(request)) throw new CodedError("UNKNOWN_REQUEST", "unknown request");
  if (!replica) throw new CodedError("UNAVAILABLE", "the member is starting");
  return acceptInvitation(replica, pki, request);
}

/** Responds to one request and closes the connection. Never rejects. */
export async function serveJoin(
  socket: Socket,
  replica: Replica | undefined,
  pki: PkiSettings,
): Promise<void> {
  let outcome: JoinOutcome;
  try {
    outcome = { result: await respond(await readJsonLine(socket), replica, pki) };
  } catch (error) {
    outcome = { code: error instanceof CodedError ? error.code : "INTERNAL", message: messageOf(error) };
    if (outcome.code.startsWith("TOKEN_")) {
      replica?.note(`a join from ${socket.remoteAddress} was rejected: ${outcome.message}`);
    }
  }
  socket.end(`${JSON.stringify(outcome)}\n`);
}
