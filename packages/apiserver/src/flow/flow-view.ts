/**
 * A snapshot of one process's APF state: plain data that can be sent to another process, with requests
 * described in API terms.
 */
import type { Clock } from "@quorate/base";
import { type FlowControl, type FlowState, type RequestState, requestsOf, stateOf } from "@quorate/flow";
import { Exchange } from "../exchange.ts";

/** What a request is about. */
export interface ShownSubject {
  readonly verb: string;
  readonly path: string;
  readonly namespace: string;
  readonly name: string;
  /** `group/version`. */
  readonly apiVersion: string;
  readonly resource: string;
  readonly subresource: string;
}

/** A request with its level; times are milliseconds since the epoch. */
export interface ShownRequest extends RequestState<ShownSubject> {
  readonly level: string;
}

/** Levels, queues, clients and requests of one process. */
export interface FlowView extends FlowState {
  readonly requests: readonly ShownRequest[];
}

/** Bound: requests that are shown. */
const REQUESTS_MAX = 10_000;

const NOTHING: ShownSubject = {
  verb: "",
  path: "",
  namespace: "",
  name: "",
  apiVersion: "",
  resource: "",
  subresource: "",
};

function subjectOf(subject: unknown): ShownSubject {
  if (!(subject instanceof Exchange)) return NOTHING;
  const { verb, path, namespace, name, group, version, resource, subresource } = subject.info;
  const apiVersion = group === "" ? version : `${group}/${version}`;
  return { verb, path, namespace, name, apiVersion, resource, subresource };
}

/** Takes a snapshot. */
export function flowView(control: FlowControl, clock: Clock): FlowView {
  const sinceEpoch = clock.wallMs() - clock.now();
  const requests: ShownRequest[] = [];
  for (const level of control.levels.values()) {
    for (const request of requestsOf(level)) {
      if (requests.length >= REQUESTS_MAX) break;
      const { arrivedAt, startedAt, subject } = request;
      requests.push({
        ...request,
        level: level.name,
        arrivedAt: arrivedAt + sinceEpoch,
        startedAt: startedAt === undefined ? undefined : startedAt + sinceEpoch,
        subject: subjectOf(subject),
      });
    }
  }
  return { ...stateOf(control), requests };
}
