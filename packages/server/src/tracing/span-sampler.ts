/**
 * Samples requests as kube-apiserver does: by a trusted client's `traceparent` if there is one, else by a
 * ratio of the trace ID, so that all services decide alike.
 */
import { randomBytes } from "node:crypto";
import type { TraceContext } from "@quorate/apiserver";

const TRACEPARENT = /^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$/;
const SAMPLED = 1;
const PER_MILLION = 1_000_000n;

interface Parent {
  readonly traceId: string;
  readonly spanId: string;
  readonly isSampled: boolean;
}

/** Undefined for what is no `traceparent`. */
function parse(text: string | undefined): Parent | undefined {
  const [, version, traceId = "", spanId = "", flags = "", more] = TRACEPARENT.exec(text ?? "") ?? [];
  const isKnown = version !== undefined && version !== "ff" && (version !== "00" || more === undefined);
  if (!isKnown || /^0+$/.test(traceId) || /^0+$/.test(spanId)) return undefined;
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & SAMPLED) !== 0 };
}

/** Samples `perMillion` of the requests that bring no sampling decision. */
export class SpanSampler {
  readonly #bound: bigint;

  constructor(perMillion: number) {
    this.#bound = (BigInt(perMillion) << 63n) / PER_MILLION;
  }

  begin(traceparent: string | undefined, isTrusted: boolean): TraceContext | undefined {
    const parent = traceparent === undefined ? undefined : parse(traceparent);
    if (parent !== undefined && isTrusted) {
      if (!parent.isSampled) return undefined;
      const { traceId, spanId: parentId } = parent;
      return { traceId, parentId, spanId: randomBytes(8).toString("hex") };
    }
    if (this.#bound === 0n) return undefined;
    const id = randomBytes(16);
    if (id.readBigUInt64BE(8) >> 1n >= this.#bound) return undefined;
    return {
      traceId: id.toString("hex"),
      spanId: randomBytes(8).toString("hex"),
      parentId: "",
      link: parent && { traceId: parent.traceId, spanId: parent.spanId },
    };
  }
}
