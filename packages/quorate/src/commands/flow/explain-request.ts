/** Which flow schema and priority level a request has, and what that means for it. */

import { escapeControlCharacters, ManualClock } from "@quorate/base";
import {
  type Distinguisher,
  dealHand,
  type FlowAttributes,
  type FlowConfiguration,
  FlowControl,
  type FlowUser,
  hashFlow,
  whyNotMatched,
} from "@quorate/flow";
import { renderTable } from "../../terminal/render-table.ts";

/** A schema that was tried, in the order of precedence. */
export interface TriedSchema {
  readonly name: string;
  readonly precedence: number;
  readonly level: string;
  /** "" for the matching schema, which is the last. */
  readonly whyNot: string;
}

/** The APF classification of a request. */
export interface ExplainedRequest {
  readonly tried: readonly TriedSchema[];
  readonly level: string;
  readonly isExempt: boolean;
  /** The level's nominal seats, its minimum after lending and its maximum after borrowing. */
  readonly seats: { readonly nominal: number; readonly lower: number; readonly upper: number };
  /** The maximum seats of one request. */
  readonly widest: number | undefined;
  /** The flow distinguisher, and the queues that shuffle sharding assigns to the flow. */
  readonly distinguisher: { readonly method: Distinguisher; readonly value: string };
  readonly queues: readonly number[];
  readonly queueLengthMax: number | undefined;
}

/** Classifies a request as a server with that many seats would. */
export function explainRequest(
  configuration: FlowConfiguration,
  seats: number,
  user: FlowUser,
  wanted: FlowAttributes,
): ExplainedRequest {
  const control = new FlowControl({ clock: new ManualClock(), seats });
  control.configure(configuration);
  const { schema, level } = control.classify(user, wanted);
  const place = control.classes.findIndex((one) => one.schema === schema);
  const tried = control.classes.slice(0, place + 1).map(({ schema: one }) => ({
    name: one.name,
    precedence: one.precedence,
    level: one.level,
    whyNot: one === schema ? "" : whyNotMatched(one, user, wanted),
  }));
  const { distinguisher: method } = schema;
  const value = method === "ByUser" ? user.name : method === "ByNamespace" ? wanted.namespace : "";
  const { queuing, isExempt } = level.configuration;
  return {
    tried,
    level: level.name,
    isExempt,
    seats: { ...level.bounds },
    widest: Number.isFinite(level.widest) ? level.widest : undefined,
    distinguisher: { method, value },
    queues: queuing ? dealHand(hashFlow(schema.name, value), queuing.queues, queuing.handSize) : [],
    queueLengthMax: queuing?.queueLengthMax,
  };
}

/** For people. */
export function renderExplained(explained: ExplainedRequest): string {
  const { tried, level, isExempt, seats, distinguisher, queues, queueLengthMax, widest } = explained;
  const table = renderTable([
    ["FLOW SCHEMA", "PRECEDENCE", "LEVEL", ""],
    ...tried.map((one) => [one.name, String(one.precedence), one.level, one.whyNot || "holds"]),
  ]);
  if (isExempt) return `${table}\nRequests at ${level} never wait.\n`;
  const { nominal, lower, upper } = seats;
  const of = distinguisher.method === "ByUser" ? "user" : "namespace";
  const flow =
    distinguisher.method === ""
      ? "all of its requests"
      : `all of ${of} "${escapeControlCharacters(distinguisher.value)}"`;
  return [
    table,
    `Level ${level} has ${nominal} seats, keeps ${lower} in any case, and may borrow up to ${upper}.`,
    ...(queues.length === 0
      ? ["Requests that find no free seat are rejected at once."]
      : [
          `One flow is ${flow}: it waits in queues ${queues.join(", ")}, of ${queueLengthMax} requests each.`,
          `A request is counted with ${widest} seats at most.`,
        ]),
    "",
  ].join("\n");
}
