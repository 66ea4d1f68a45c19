/**
 * A request's record as OpenTelemetry spans (opentelemetry.proto.trace.v1): one for the request, one for each
 * stage of it, one for each webhook and policy. They show the same data as `quorate why`.
 */
import { randomBytes } from "node:crypto";
import type { RequestRecord, TraceContext } from "@quorate/apiserver";
import { fixedField, lengthField, numberField } from "./protobuf.ts";

type Attributes = Readonly<Record<string, string | number>>;
type StageName = RequestRecord["stages"][number]["name"];

/** kube-apiserver's names, where it has a span for the same. */
const STAGE_NAMES: Readonly<Partial<Record<StageName, string>>> = {
  identification: "authentication",
  queue: "priorityandfairness",
};
const SERVER = 2;
const INTERNAL = 1;
const FAILED = 2;
const NS_PER_MS = 1e6;

interface Span {
  readonly trace: TraceContext;
  readonly spanId: Buffer;
  readonly parentId: Buffer;
  readonly name: string;
  readonly kind: number;
  /** Milliseconds since the epoch. */
  readonly startMs: number;
  readonly ms: number;
  readonly attributes: Attributes;
  readonly isFailed?: boolean;
}

/** Fields `attributes` of a span or resource. */
export function attributeFields(id: number, attributes: Attributes): Buffer[] {
  return Object.entries(attributes).map(([key, value]) => {
    const given = typeof value === "number" ? numberField(3, value) : lengthField(1, value);
    return lengthField(id, [lengthField(1, key), lengthField(2, given)]);
  });
}

function nanoseconds(ms: number): bigint {
  return BigInt(Math.floor(ms)) * BigInt(NS_PER_MS) + BigInt(Math.round((ms % 1) * NS_PER_MS));
}

function encode({ trace, spanId, parentId, name, kind, startMs, ms, attributes, isFailed }: Span): Buffer {
  const { link } = trace;
  const isRoot = kind === SERVER;
  return Buffer.concat([
    lengthField(1, Buffer.from(trace.traceId, "hex")),
    lengthField(2, spanId),
    lengthField(4, parentId),
    lengthField(5, name),
    numberField(6, kind),
    fixedField(7, nanoseconds(startMs)),
    fixedField(8, nanoseconds(startMs + ms)),
    ...attributeFields(9, attributes),
    ...(link && isRoot
      ? [
          lengthField(13, [
            lengthField(1, Buffer.from(link.traceId, "hex")),
            lengthField(2, Buffer.from(link.spanId, "hex")),
          ]),
        ]
      : []),
    ...(isFailed ? [lengthField(15, numberField(3, FAILED))] : []),
  ]);
}

function attributesOf(record: RequestRecord): Attributes {
  const { flow, commit } = record;
  const all: Readonly<Record<string, string | number | undefined>> = {
    "http.request.method": record.method,
    "http.target": record.uri,
    "http.response.status_code": record.code || undefined,
    "http.response.body.size": record.answerBytes || undefined,
    "user_agent.original": record.userAgent,
    "client.address": record.sourceIP,
    "audit-id": record.auditId,
    "quorate.allowed-by": record.allowedBy,
    "quorate.flow-schema": flow?.schema,
    "quorate.priority-level": flow?.level,
    "quorate.raft-us": commit && Math.round(commit.raftMs * 1000),
    "quorate.sync-us": commit && Math.round(commit.syncMs * 1000),
    "quorate.apply-us": commit && Math.round(commit.applyMs * 1000),
  };
  const given = Object.entries(all).filter(([, value]) => value !== undefined && value !== "");
  return Object.fromEntries(given) as Attributes;
}

/** All spans of a request, encoded. */
export function spansOf(name: string, record: RequestRecord, trace: TraceContext): Buffer[] {
  const { receivedAt, stages, calls, tookMs, code } = record;
  const root = Buffer.from(trace.spanId, "hex");
  const part = (about: Pick<Span, "name" | "startMs" | "ms" | "spanId" | "parentId">) =>
    encode({ ...about, trace, kind: INTERNAL, attributes: {} });
  const ids = new Map<StageName, Buffer>();
  let atMs = 0;
  const ofStages = stages.map((stage) => {
    const spanId = randomBytes(8);
    ids.set(stage.name, spanId);
    const startMs = receivedAt + atMs;
    atMs += stage.ms;
    const shown = STAGE_NAMES[stage.name] ?? stage.name;
    return part({ name: shown, startMs, ms: stage.ms, spanId, parentId: root });
  });
  const parentId = ids.get("admission") ?? root;
  return [
    encode({
      trace,
      name,
      spanId: root,
      parentId: Buffer.from(trace.parentId, "hex"),
      kind: SERVER,
      startMs: receivedAt,
      ms: tookMs,
      attributes: attributesOf(record),
      isFailed: code >= 500,
    }),
    ...ofStages,
    ...calls.map((call) => {
      const startMs = receivedAt + call.startMs;
      return part({
        name: `${call.kind} ${call.name}`,
        startMs,
        ms: call.ms,
        spanId: randomBytes(8),
        parentId,
      });
    }),
  ];
}
