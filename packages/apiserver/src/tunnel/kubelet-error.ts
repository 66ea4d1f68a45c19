/** Converts a kubelet's error response to the Status that kube-apiserver returns. */
import type { Readable } from "node:stream";
import { badRequest, goQuote, internalError, StatusError, type StatusReason } from "@quorate/object";

/** Bound: bytes read of an error response. */
const ERROR_BYTES_MAX = 50_000;

const TOLD: Readonly<Record<number, readonly [StatusReason, string]>> = {
  401: ["Unauthorized", "the server has asked for the client to provide credentials"],
  404: ["NotFound", "the server could not find the requested resource"],
  405: ["MethodNotAllowed", "the server does not allow this method on the requested resource"],
  409: ["Conflict", "the server reported a conflict"],
  422: ["Invalid", "the server rejected our request due to an error in our request"],
  429: ["TooManyRequests", "the server has received too many requests and has asked us to try again later"],
  503: ["ServiceUnavailable", "the server is currently unable to handle the request"],
  504: [
    "Timeout",
    "the server was unable to return a response in the time allotted, " +
      "but may still be processing the request",
  ],
};

/** `name` is the pod whose log was requested. */
export async function kubeletError(code: number, body: Readable, name: string): Promise<StatusError> {
  let text = "";
  for await (const piece of body) {
    text += String(piece);
    if (text.length >= ERROR_BYTES_MAX) break;
  }
  if (code === 500) return internalError(text);
  if (code === 400) return badRequest(text);
  const [reason, message] = TOLD[code] ?? untold(code, text);
  return new StatusError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: `${message} ( pods/log ${name})`,
    ...(reason !== "" && { reason }),
    details: { name, kind: "pods/log" },
    code,
  });
}

function untold(code: number, text: string): readonly [StatusReason, string] {
  if (code === 403) return ["Forbidden", text];
  if (code > 500) {
    return [
      "InternalError",
      `an error on the server (${goQuote(text)}) has prevented the request from succeeding`,
    ];
  }
  return ["", `the server responded with the status code ${code} but did not return more information`];
}
