/**
 * The JSON of a large encoded message, piece by piece: lists are decoded a run of items at a time, so that
 * neither the objects nor the text of the whole are ever in one piece.
 */
import type { Steps } from "@quorate/base";
import protobuf from "protobufjs/minimal.js";
import { type FieldPlan, type MessageName, messageCodec, planOf } from "../codec/message-codec.ts";
import { toJson } from "./json-message.ts";

/** Bound: encoded bytes that become JSON in one step, unless they are one value. */
export const PIECE_BYTES = 64 * 1024;
const WIRE_BYTES = 2;

/** Neighbouring items of one field, with their tags; or one large message that begins at `inner`. */
interface Run {
  readonly start: number;
  end: number;
  readonly inner?: number;
}

/** Passes the JSON of the message in `parts` to `write`. */
export function* writeJsonPieces(
  type: string,
  parts: readonly Uint8Array[],
  write: (text: string) => void,
): Steps<void> {
  const whole = Buffer.allocUnsafeSlow(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
    yield;
  }
  yield* writeMessage(type, whole, write);
}

function* writeMessage(type: string, bytes: Buffer, write: (text: string) => void): Steps<void> {
  const { runs, rest } = yield* split(type, bytes);
  const small = jsonOf(type, Buffer.concat(rest));
  let before = "{";
  for (const field of planOf(type).fields) {
    const own = runs.get(field);
    if (!own && !(field.name in small)) continue;
    write(`${before}"${field.name}":${own ? "" : JSON.stringify(small[field.name])}`);
    before = ",";
    for (const [at, { start, end, inner }] of (own ?? []).entries()) {
      if (field.repeated) write(at === 0 ? "[" : ",");
      if (inner !== undefined) yield* writeMessage(field.type, bytes.subarray(inner, end), write);
      else write(JSON.stringify(jsonOf(type, bytes.subarray(start, end))[field.name]).slice(1, -1));
      yield;
    }
    if (own && field.repeated) write("]");
  }
  write(before === "{" ? "{}" : "}");
}

function jsonOf(type: string, bytes: Buffer): Record<string, unknown> {
  return toJson(type, messageCodec(type as MessageName).decode(bytes));
}

/** The lists and large messages within a message as runs, and all its other fields. */
function* split(type: string, bytes: Buffer): Steps<{ runs: Map<FieldPlan, Run[]>; rest: Buffer[] }> {
  const { byId } = planOf(type);
  const runs = new Map<FieldPlan, Run[]>();
  const rest: Buffer[] = [];
  const reader = protobuf.Reader.create(bytes);
  while (reader.pos < reader.len) {
    const start = reader.pos;
    const tag = reader.uint32();
    const field = byId[tag >>> 3];
    const length = (tag & 7) === WIRE_BYTES ? reader.uint32() : undefined;
    const inner = reader.pos;
    if (length === undefined) reader.skipType(tag & 7);
    else reader.pos += length;
    const end = reader.pos;
    const isLarge = field?.kind === "message" && end - inner > PIECE_BYTES;
    if (!field || !(isLarge || (field.repeated && field.wireType === WIRE_BYTES))) {
      rest.push(bytes.subarray(start, end));
      continue;
    }
    const own = runs.get(field) ?? runs.set(field, []).get(field)!;
    const last = own.at(-1);
    if (last?.end === start && last.inner === undefined && end - last.start <= PIECE_BYTES) last.end = end;
    else {
      own.push(isLarge ? { start, end, inner } : { start, end });
      yield;
    }
  }
  return { runs, rest };
}
