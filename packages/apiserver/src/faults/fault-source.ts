/** The port by which a test says what goes wrong with a request. */
import type { StatusError } from "@quorate/object";
import type { RequestInfo } from "../request/request-info.ts";

/** A request that was let in. */
export interface FaultTarget {
  readonly info: RequestInfo;
  readonly userAgent: string;
  /** The oldest state that its client has said it would take; undefined where it leaves no choice. */
  readonly oldestRevision: number | undefined;
  /** Breaks its connection, unless it has ended by then. */
  drop(afterMs: number): void;
  onClose(closed: () => void): void;
}

/** What becomes of one request. */
export interface RequestFaults {
  /** It is refused, and changes nothing. */
  readonly refusal?: StatusError;
  /** It is carried out, and its client hears `instead` of it, or nothing. */
  readonly lostAnswer?: { readonly instead?: StatusError };
  /** It waits before it is carried out. */
  readonly delayMs?: number;
  /** It reads the state of this revision. */
  readonly asOf?: number;
  /** Asked before each call of an admission webhook. */
  readonly isWebhookDown?: (name: string) => boolean;
  /** Asked whenever a watch has news: how long they are held back. */
  readonly lagMs?: () => number;
}

/** Says what happens to a request; undefined: nothing. */
export type FaultSource = (target: FaultTarget) => RequestFaults | undefined;
