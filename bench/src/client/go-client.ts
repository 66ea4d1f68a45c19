/** The program on client-go (bench/reference/apiserver/client), as a user whom roles let in. */

import type { Target } from "../target.ts";
import { GoProgram } from "./go-program.ts";

const CONNECTIONS = 4;

/**
 * Requests of one kind. In path and body `{object}` is the request's number modulo `objects`, `{half}` the
 * half of the objects that it is in (0 or 1), `{tenth}` its last digit.
 */
export interface GoStep {
  readonly method: string;
  readonly path: string;
  /** JSON; a ConfigMap is sent as protobuf where the content type says so. */
  readonly body?: string;
  readonly contentType?: string;
  readonly accept: string;
  readonly gzip?: boolean;
  readonly requests: number;
  readonly objects: number;
  readonly concurrency: number;
  /** The answers are kept for a later step. */
  readonly keeps?: boolean;
  /** The bodies are the kept answers, with one text in place of another of its length. */
  readonly replaces?: readonly [string, string];
  /** The step lasts until so many watches of `watchPath` have each had an event for every request. */
  readonly watchers?: number;
  readonly watchPath?: string;
}

/** What a step took. */
export interface StepCost {
  readonly seconds: number;
  /** Of all answers and events. */
  readonly bytes: number;
  /** Of the server's processes. */
  readonly cpuMs: number;
}

/** One process, connected to one target. */
export class GoClient extends GoProgram<GoStep, StepCost> {
  constructor(program: string, target: Target) {
    super(program, target, { endpoint: target.endpoints[0], connections: CONNECTIONS, ...target.user });
  }
}
