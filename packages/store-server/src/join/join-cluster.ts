/** The joining machine's end of the join protocol. */
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "node:tls";
import { CodedError, messageOf } from "@quorate/base";
import { findPinnedCa, type JoinToken } from "@quorate/cluster-pki/join-token";
import { JOIN_SERVER_NAME, parsePeerUrl } from "@quorate/replica";
import { type JoinOutcome, type JoinRequest, type JoinResponse, readJsonLine } from "./join-protocol.ts";

/** Errors that another attempt, or another member, would repeat. */
const FINAL = /^(TOKEN_|BAD_FLAGS|MEMBER_EXISTS|PEER_URL_EXISTS|ROTATION_CONFLICT|INVALID_)/;
/** Errors of a cluster that is busy for a moment, as with an election or another join. */
const TRANSIENT = /^(CONF_CHANGE_PENDING|NOT_ENOUGH_STARTED|NO_LEADER|NOT_LEADER|LEADER_CHANGED|TIMEOUT)$/;
const ATTEMPTS = 10;
const RETRY_MS = 500;
const CONNECT_MS = 5_000;

/** Safety: without `ca` the server is not verified, and the request must hold no secret. */
async function call(url: string, request: object, ca?: string) {
  const { host, port } = parsePeerUrl(url);
  // Any certificate of the peer CA identifies a member, whatever address it was reached at.
  const trust = ca ? { ca, checkServerIdentity: () => undefined } : { rejectUnauthorized: false };
  let localAddress = "";
  const socket = connect({ host, port, servername: JOIN_SERVER_NAME, ...trust }, () => {
    localAddress = socket.localAddress!;
    socket.setTimeout(0);
    socket.write(`${JSON.stringify(request)}\n`);
  });
  socket.setTimeout(CONNECT_MS, () => socket.destroy(new Error("no response")));
  const outcome = Object(await readJsonLine(socket).finally(() => socket.destroy())) as JoinOutcome;
  if ("result" in outcome) return { result: outcome.result, localAddress };
  throw new CodedError(String(outcome.code), String(outcome.message));
}

/**
 * Redeems the token at the first of the URLs that can serve it. `prepare` gets the address from which this
 * machine reaches the cluster, and runs before the token is used. Throws TOKEN_INVALID, TOKEN_USED,
 * TOKEN_EXPIRED, BAD_FLAGS or CANNOT_JOIN with the fix.
 */
export async function joinCluster(
  urls: readonly string[],
  token: JoinToken,
  prepare: (localAddress: string) => Promise<Omit<JoinRequest, "op" | "id" | "secret">>,
): Promise<JoinResponse> {
  const reasons = new Map<string, string>();
  for (let attempt = 1, isBusy = true; isBusy && attempt <= ATTEMPTS; attempt++) {
    if (attempt > 1) await delay(RETRY_MS);
    isBusy = false;
    for (const url of urls) {
      const failed = (error: CodedError): undefined => {
        if (FINAL.test(error.code)) throw error;
        isBusy ||= TRANSIENT.test(error.code);
        reasons.set(url, `${url}: ${messageOf(error)}`);
      };
      const offered = await call(url, { op: "ca" }).catch(failed);
      if (!offered) continue;
      const ca = findPinnedCa(String(offered.result), token);
      if (!ca) {
        reasons.set(url, `${url}: its CA is not the one that the join token pins, so the token was not sent`);
        continue;
      }
      const request = {
        op: "join",
        id: token.id,
        secret: token.secret,
        ...(await prepare(offered.localAddress)),
      };
      const joined = await call(url, request, ca).catch(failed);
      if (joined) return joined.result as JoinResponse;
    }
  }
  throw new CodedError(
    "CANNOT_JOIN",
    `this member can't join the cluster: ${[...reasons.values()].join("; ")}`,
  );
}
