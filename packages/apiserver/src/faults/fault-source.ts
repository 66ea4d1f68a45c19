/** The interface through which a test injects faults into requests. */
import type { StatusError } from "@quorate/object";
import type { RequestInfo } from "../request/request-info.ts";

/** An authorized request. */
export interface FaultTarget {
  readonly info: RequestInfo;
  readonly userAgent: string;
  /** The oldest revision that its client accepts; undefined if it leaves no choice. */
  readonly oldestRevision: number | undefined;
  /** Breaks its connection, unless it has ended by then. */
  drop(afterMs: number): void;
  onClose(closed: () => void): void;
}

/** The faults of one request. */
export interface RequestFaults {
  /** It is rejected, and changes nothing. */
  readonly refusal?: StatusError;
  /** It is carried out, and its client receives the error `instead`, or no response. */
  readonly lostAnswer?: { readonly instead?: StatusError };
  /** It waits before it is carried out. */
  readonly delayMs?: number;
  /** It reads the state of this revision. */
  readonly asOf?: number;
  /** Checked before each call of an admission webhook. */
  readonly isWebhookDown?: (name: string) => boolean;
  /** Checked whenever a watch has events: how long they are delayed. */
  readonly lagMs?: () => number;
}

/** Returns the faults of a request; undefined: none. */
export type FaultSource = (target: FaultTarget) => RequestFaults | undefined;
