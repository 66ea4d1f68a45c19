/** `quorate flow` for people: levels of the cluster, then the clients that take up most. */
import type { FlowView } from "@quorate/apiserver";
import { renderBytes, renderTable } from "../../terminal/render-table.ts";
import type { MemberFlows } from "./member-flows.ts";

const CLIENTS_SHOWN = 10;
const MS_PER_SECOND = 1_000;

type Level = FlowView["levels"][number];

/** A client at one level, of all members together. */
interface Client {
  readonly name: string;
  readonly level: string;
  running: number;
  waiting: number;
  refused: number;
  seatMs: number;
}

function sum(levels: readonly Level[], of: (level: Level) => number): number {
  return levels.reduce((total, level) => total + of(level), 0);
}

function levelRow(name: string, levels: readonly Level[]): string[] {
  const isExempt = levels.some((level) => level.isExempt);
  const limit = sum(levels, ({ seats }) => seats.limit);
  const inUse = sum(levels, ({ seats }) => seats.inUse);
  const busy = sum(levels, ({ queues }) => queues.filter(({ waiting }) => waiting > 0).length);
  return [
    name,
    isExempt ? String(inUse) : `${inUse} of ${limit}`,
    isExempt ? "-" : String(sum(levels, ({ seats }) => seats.nominal)),
    String(sum(levels, ({ running }) => running)),
    String(sum(levels, ({ waiting }) => waiting)),
    String(busy),
    String(sum(levels, ({ dispatched }) => dispatched)),
    String(sum(levels, ({ refused }) => refused)),
  ];
}

function heaviest(levels: readonly Level[]): readonly Client[] {
  const clients = new Map<string, Client>();
  for (const level of levels) {
    for (const { name, running, waiting, refused, seatMs } of level.clients) {
      const key = `${level.name}\0${name}`;
      const client = clients.get(key) ?? {
        name,
        level: level.name,
        running: 0,
        waiting: 0,
        refused: 0,
        seatMs: 0,
      };
      client.running += running;
      client.waiting += waiting;
      client.refused += refused;
      client.seatMs += seatMs;
      clients.set(key, client);
    }
  }
  return [...clients.values()].sort((a, b) => b.seatMs - a.seatMs).slice(0, CLIENTS_SHOWN);
}

/** Levels, clients, and members that did not respond. */
export function renderFlows(members: readonly MemberFlows[]): string {
  const views = members.flatMap((member) => member.views);
  const levels = views.flatMap((view) => view.levels);
  const names = [...new Set(levels.map(({ name }) => name))].sort();
  const clients = heaviest(levels);
  const bytes = views.reduce((total, { bytesInUse }) => total + bytesInUse, 0);
  const bytesMax = views.reduce((total, view) => total + (view.bytesMax ?? Number.POSITIVE_INFINITY), 0);
  const problems = members.flatMap(({ name, problem }) => (problem ? [`${name}: ${problem}`] : []));
  return [
    ...(views.length === 0
      ? []
      : [
          renderTable([
            ["LEVEL", "SEATS", "OWN", "RUNNING", "WAITING", "QUEUES", "SERVED", "REFUSED"],
            ...names.map((name) =>
              levelRow(
                name,
                levels.filter((level) => level.name === name),
              ),
            ),
          ]),
          `Requests hold ${renderBytes(Math.round(bytes))}${
            Number.isFinite(bytesMax) ? ` of ${renderBytes(Math.round(bytesMax))}` : ""
          } of memory.\n`,
        ]),
    ...(clients.length === 0
      ? []
      : [
          "\nHeaviest clients of the last seconds:\n\n",
          renderTable([
            ["CLIENT", "LEVEL", "RUNNING", "WAITING", "REFUSED", "SEAT SECONDS"],
            ...clients.map((client) => [
              client.name,
              client.level,
              String(client.running),
              String(client.waiting),
              String(client.refused),
              (client.seatMs / MS_PER_SECOND).toFixed(1),
            ]),
          ]),
        ]),
    ...problems.map((problem) => `${problem}\n`),
  ].join("");
}
