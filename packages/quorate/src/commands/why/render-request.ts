/** Renders a request's latency breakdown for people. */
import type { RequestRecord } from "@quorate/apiserver";
import { escapeControlCharacters } from "@quorate/base";
import { renderTable } from "../../terminal/render-table.ts";

/** A request, and the member that has served it. */
export interface ServedRequest extends RequestRecord {
  readonly member: string;
}

type StageName = RequestRecord["stages"][number]["name"];

/** What a request does in each stage. */
const STAGES: Readonly<Record<StageName, string>> = {
  identification: "authentication",
  audit: "audit backends",
  queue: "waiting in an APF queue",
  authorization: "authorization",
  body: "waiting for the body",
  work: "decoding, validation, encoding",
  admission: "admission",
  store: "the store",
  cache: "reading the watch cache",
  forwarding: "aggregated API server",
  answer: "writing the response",
};

const BAR_MAX = 30;
const URI_SHOWN = 60;

function timeText(ms: number): string {
  return `${ms.toFixed(ms < 10 ? 2 : ms < 100 ? 1 : 0)} ms`;
}

function about(request: ServedRequest): string[] {
  const { method, uri, code, tookMs, receivedAt, member, connection, flow, allowedBy } = request;
  const outcome = code === 0 ? "no response" : `${code}`;
  const rows: readonly (readonly [string, string])[] = [
    ["when", `${new Date(receivedAt).toISOString()}, on ${member}`],
    ["who", [request.user || "nobody known", request.sourceIP, request.userAgent].filter(Boolean).join(", ")],
    ["allowed by", allowedBy],
    ["flow", flow ? `schema ${flow.schema}, level ${flow.level}, seats ${flow.seats}` : ""],
    [
      "connection",
      connection
        ? `opened ${timeText(connection.ageMs)} before, ${timeText(connection.handshakeMs)} for the handshake`
        : "",
    ],
    ["audit id", request.auditId],
  ];
  return [
    `${escapeControlCharacters(`${method} ${uri}`)}: ${outcome} after ${timeText(tookMs)}`,
    ...rows.flatMap(([name, text]) =>
      text === "" ? [] : [`  ${name.padEnd(11)} ${escapeControlCharacters(text)}`],
    ),
  ];
}

function commitLines({ raftMs, syncMs, applyMs }: NonNullable<RequestRecord["commit"]>): string[] {
  return [
    `    until a majority had it on disk: ${timeText(raftMs)}; this member's own disk: ${timeText(syncMs)}`,
    `    applying it: ${timeText(applyMs)}`,
  ];
}

/** One request with all its parts. */
export function renderRequest(request: ServedRequest): string {
  const { stages, calls, commit, tookMs } = request;
  const width = Math.max(...Object.values(STAGES).map(({ length }) => length));
  const lines = stages.flatMap(({ name, ms }) => {
    const bar = "#".repeat(tookMs === 0 ? 0 : Math.round((ms / tookMs) * BAR_MAX));
    const line = `  ${STAGES[name].padEnd(width)}  ${timeText(ms).padStart(9)}  ${bar}`.trimEnd();
    if (name === "store" && commit) return [line, ...commitLines(commit)];
    if (name !== "admission") return [line];
    const named = [...calls].sort((a, b) => a.startMs - b.startMs || b.ms - a.ms);
    return [
      line,
      ...named.map(({ kind, name, ms, startMs }) =>
        escapeControlCharacters(`    ${kind} ${name}: ${timeText(ms)}, from ${timeText(startMs)} on`),
      ),
    ];
  });
  return `${[...about(request), "", ...lines].join("\n")}\n`;
}

/** A line for each, with the part that took most. */
export function renderRequests(requests: readonly ServedRequest[]): string {
  return renderTable([
    ["WHEN", "MEMBER", "TOOK", "MOST OF IT", "CODE", "USER", "REQUEST", "AUDIT ID"],
    ...requests.map((request) => {
      const [most] = [...request.stages].sort((a, b) => b.ms - a.ms);
      const what = `${request.method} ${request.uri}`;
      return [
        new Date(request.receivedAt).toISOString(),
        request.member,
        timeText(request.tookMs),
        most ? `${STAGES[most.name]}, ${timeText(most.ms)}` : "",
        String(request.code),
        request.user,
        what.length > URI_SHOWN ? `${what.slice(0, URI_SHOWN)}...` : what,
        request.auditId,
      ];
    }),
  ]);
}
