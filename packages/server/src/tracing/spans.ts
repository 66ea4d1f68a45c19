/**
 * A request's record as OpenTelemetry spans (opentelemetry.proto.trace.v1): one for the request, one for each
 * stage of it, one for each webhook and policy. They show the same data as `quorate why`.
 */
import { randomBytes } from "node:crypto";
import type { RequestRecord, TraceContext } from "@quorate/apiserver";
import { ProtoWriter } from "@quorate/base";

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

const writer = new ProtoWriter();
/** The tags of a number, of eight bytes, and of bytes, a string or a message. */
const varint = (id: number) => id << 3;
const fixed64 = (id: number) => (id << 3) | 1;
const delimited = (id: number) => (id << 3) | 2;

/** Random bytes are fetched for many IDs at once: a call costs more than encoding a span. */
let random = Buffer.alloc(0);

function newSpanId(): Buffer {
  if (random.length === 0) random = randomBytes(4096);
  const id = random.subarray(0, 8);
  random = random.subarray(8);
  return id;
}

function writeMessage(id: number, write: () => void): void {
  const start = writer.begin(delimited(id));
  write();
  writer.end(start);
}

function writeString(id: number, text: string, encoding: BufferEncoding = "utf8"): void {
  writer.bytesField(delimited(id), Buffer.from(text, encoding));
}

function writeAttributes(id: number, attributes: Attributes): void {
  for (const [key, value] of Object.entries(attributes)) {
    writeMessage(id, () => {
      writeString(1, key);
      if (value === "") return;
      writeMessage(2, () => {
        if (typeof value === "string") return writeString(1, value);
        writer.number(varint(3));
        writer.number(value);
      });
    });
  }
}

/** An ExportTraceServiceRequest with spans that `spansOf` has encoded. */
export function exportRequest(resource: Attributes, spans: readonly Buffer[]): Buffer {
  writer.clear();
  writeMessage(1, () => {
    writeMessage(1, () => writeAttributes(1, resource));
    writeMessage(2, () => {
      writeMessage(1, () => writeString(1, "quorate"));
      for (const span of spans) writer.bytesField(delimited(2), span);
    });
  });
  return writer.take();
}

function writeTime(id: number, ms: number): void {
  const ns = BigInt(Math.floor(ms)) * BigInt(NS_PER_MS) + BigInt(Math.round((ms % 1) * NS_PER_MS));
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigUInt64LE(ns);
  writer.number(fixed64(id));
  writer.raw(bytes);
}

function encode({ trace, spanId, parentId, name, kind, startMs, ms, attributes, isFailed }: Span): Buffer {
  const { link } = trace;
  writer.clear();
  writeString(1, trace.traceId, "hex");
  writer.bytesField(delimited(2), spanId);
  writer.bytesField(delimited(4), parentId);
  writeString(5, name);
  writer.numberField(varint(6), kind);
  writeTime(7, startMs);
  writeTime(8, startMs + ms);
  writeAttributes(9, attributes);
  if (link && kind === SERVER) {
    writeMessage(13, () => {
      writeString(1, link.traceId, "hex");
      writeString(2, link.spanId, "hex");
    });
  }
  if (isFailed) writeMessage(15, () => writer.numberField(varint(3), FAILED));
  return writer.take();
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
    const spanId = newSpanId();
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
        spanId: newSpanId(),
        parentId,
      });
    }),
  ];
}
