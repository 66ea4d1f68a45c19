/**
 * The control endpoints of a test control plane, for tests in any language. They are authorized as
 * non-resource URLs, so the administrator may call them.
 */
import type { HostEndpoint, HostResponse } from "@quorate/apiserver";
import { CodedError } from "@quorate/base";
import { badRequest, objectJson, serviceUnavailable } from "@quorate/object";
import { readFaultOrder } from "./fault-order.ts";
import type { Faults } from "./faults.ts";

/** The operations behind the endpoints. */
export interface PlaneControls {
  readonly faults: Faults;
  settled(): Promise<void>;
  reset(): Promise<void>;
}

/** Where the endpoints are. */
export const PLANE_PATHS = {
  faults: "/test-plane/faults",
  clear: "/test-plane/faults/clear",
  settled: "/test-plane/settled",
  reset: "/test-plane/reset",
} as const;

/** `controls` returns undefined while the initial objects are being written. */
export function planeEndpoints(controls: () => PlaneControls | undefined): readonly HostEndpoint[] {
  const plane = () => {
    const ready = controls();
    if (!ready) throw serviceUnavailable("the control plane is being filled");
    return ready;
  };
  const post = (path: string, work: (body: Buffer) => Promise<void> | void): HostEndpoint => ({
    method: "post",
    path,
    serve: async (body) => {
      await work(body);
      return json({});
    },
  });
  return [
    { method: "get", path: PLANE_PATHS.faults, serve: () => json(plane().faults.log) },
    post(PLANE_PATHS.faults, (body) => void order(plane().faults, body.toString("utf8"))),
    post(PLANE_PATHS.clear, () => plane().faults.clear()),
    post(PLANE_PATHS.settled, () => plane().settled()),
    post(PLANE_PATHS.reset, () => plane().reset()),
  ];
}

function json(value: unknown): HostResponse {
  return { type: "application/json", body: objectJson(value) };
}

function order(faults: Faults, text: string): void {
  try {
    faults.order(readFaultOrder(text));
  } catch (error) {
    if (error instanceof CodedError && error.code === "BAD_FAULT") throw badRequest(error.message);
    throw error;
  }
}
