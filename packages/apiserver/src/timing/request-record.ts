/** The latency breakdown of one request, as plain data, for `quorate why` and traces. */
import type { Clock } from "@quorate/base";
import type { CommitTimes } from "@quorate/registry";
import type { ConnectionTimes, OpenedConnection } from "../connection/connection-times.ts";
import type { Exchange } from "../exchange.ts";
import type { RecordedCall } from "./stage-times.ts";

/** One of the consecutive stages of a request. */
export interface RecordedStage {
  readonly name: StageName;
  readonly ms: number;
}

/** One request. Client-supplied strings are truncated. */
export interface RequestRecord {
  readonly auditId: string;
  /** When it arrived: milliseconds since the epoch. */
  readonly receivedAt: number;
  readonly method: string;
  /** Path and query, without a token that is in it. */
  readonly uri: string;
  readonly verb: string;
  /** 0 where it ended without a response. */
  readonly code: number;
  readonly user: string;
  readonly userAgent: string;
  readonly sourceIP: string;
  /** From its arrival until all of it was done. */
  readonly tookMs: number;
  /** The response time is not counted: it lasts as long as the client wants. */
  readonly isLongRunning: boolean;
  readonly stages: readonly RecordedStage[];
  readonly calls: readonly RecordedCall[];
  /**
   * Of its slowest write; part of the stage `store`. Absent where it wrote nothing, or the store does not
   * report it.
   */
  readonly commit?: CommitTimes;
  /** The authorizer's reason: for RBAC the binding and its role. */
  readonly allowedBy: string;
  /** Absent if APF does not apply to it. */
  readonly flow?: { readonly schema: string; readonly level: string; readonly seats: number };
  readonly connection?: OpenedConnection;
  readonly answerBytes: number;
}

/** The stages in the order in which a request usually meets them. */
const STAGE_NAMES = [
  "identification",
  "audit",
  "queue",
  "authorization",
  "body",
  "work",
  "admission",
  "store",
  "cache",
  "forwarding",
  "answer",
] as const;

/** A stage's name. */
export type StageName = (typeof STAGE_NAMES)[number];

/** Bound: the recorded length of a client-supplied string. */
const TEXT_MAX = 1_000;
const US_PER_MS = 1_000;
const TOKEN = /([?&]access_token=)[^&]*/g;

/** The record of an exchange whose times are settled; `tookUs` is their sum. */
export function recordOf(
  exchange: Exchange,
  tookUs: number,
  { clock, connections, isLongRunning }: RecordDependencies & { readonly isLongRunning: boolean },
): RequestRecord {
  const { request, headers, user, ticket, timing } = exchange;
  const connection = connections.of(request.socket, timing.startedAt);
  return {
    auditId: exchange.auditId,
    receivedAt: Math.round(clock.wallMs() - timing.elapsedMs),
    method: exchange.method,
    uri: cut((request.url ?? "").replace(TOKEN, "$1...")),
    verb: exchange.info?.verb ?? "",
    code: Math.max(0, exchange.statusCode),
    user: cut(user?.name ?? ""),
    userAgent: cut(headers["user-agent"] ?? ""),
    sourceIP: request.socket?.remoteAddress ?? "",
    tookMs: tookUs / US_PER_MS,
    isLongRunning,
    stages: STAGE_NAMES.flatMap((name) => {
      const us = timing[`${name}Us`];
      return us === 0 ? [] : [{ name, ms: us / US_PER_MS }];
    }),
    calls: timing.calls ?? [],
    commit: timing.commit,
    allowedBy: cut(timing.allowedBy),
    flow: ticket && {
      schema: ticket.flow.schema.name,
      level: ticket.flow.level.name,
      seats: ticket.request.initialSeats,
    },
    connection,
    answerBytes: exchange.bytesSent,
  };
}

/** The inputs of a record besides the exchange. */
export interface RecordDependencies {
  readonly clock: Clock;
  readonly connections: ConnectionTimes;
}

function cut(text: string): string {
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}...` : text;
}
