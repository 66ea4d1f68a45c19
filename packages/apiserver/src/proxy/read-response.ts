/** Sends a request of our own to a backend, and buffers the whole response. */
import type { IncomingHttpHeaders } from "node:http";
import { startTimer } from "@quorate/base";
import type { Backend, BackendRequest } from "./backend.ts";
import { RoundTrip } from "./round-trip.ts";

/** A response with its body. */
export interface BufferedResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
}

/** Bound: of one response. */
export interface ResponseLimits {
  readonly limitMs: number;
  readonly bytesMax: number;
}

/** Rejects where there is no whole response within the limits. */
export async function readResponse(
  backend: Backend,
  request: BackendRequest,
  { limitMs, bytesMax }: ResponseLimits,
): Promise<BufferedResponse> {
  const late = Promise.withResolvers<never>();
  const roundTrip = new RoundTrip(backend, request);
  const timer = startTimer(limitMs, () => late.reject(new Error(`no response within ${limitMs / 1000} s`)));
  const asked = (async () => {
    const { status, headers, body, isWhole } = await roundTrip.send();
    const chunks: Buffer[] = [];
    let length = 0;
    for await (const chunk of body) {
      length += (chunk as Buffer).length;
      if (length > bytesMax) throw new Error(`the response is larger than ${bytesMax} bytes`);
      chunks.push(chunk as Buffer);
    }
    if (!isWhole()) throw new Error("the response was truncated");
    return { status, headers, bytes: Buffer.concat(chunks) };
  })();
  try {
    return await Promise.race([asked, late.promise]);
  } catch (error) {
    asked.catch(() => {});
    roundTrip.abort();
    throw error;
  } finally {
    timer.cancel();
  }
}
