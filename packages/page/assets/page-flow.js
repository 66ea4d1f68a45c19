/** The API Priority and Fairness view: priority levels, their seats, and the busiest clients. */
import { ApiError, json, repeat } from "./page-api.js";
import { h, table } from "./page-dom.js";

const STATE = "/debug/api_priority_and_fairness/state";
const SLOW = "/debug/slow_requests";
const CLIENTS_MAX = 15;
const SLOW_MAX = 10;

/**
 * @param {HTMLElement} main
 * @param {AbortSignal} signal
 */
export async function showFlow(main, signal) {
  main.className = "";
  try {
    await repeat(signal, 1000, async () => {
      const [views, slow] = await Promise.all([json(STATE, { signal }), slowRequests(signal)]);
      signal.throwIfAborted();
      const levels = joined(views);
      const clients = levels.flatMap(({ name, clients }) =>
        clients.map((/** @type {any} */ client) => ({ level: name, ...client })),
      );
      clients.sort((a, b) => b.seatMs - a.seatMs || b.running - a.running);
      main.replaceChildren(
        h("h2", {}, "Priority levels"),
        table(
          ["Level", "Seats in use", "", "Running", "Waiting", "Served", "Rejected"],
          levels.map(({ name, inUse, limit, running, waiting, dispatched, refused }) => [
            name,
            `${inUse} of ${limit}`,
            bar(limit === 0 ? 0 : inUse / limit),
            running,
            waiting,
            dispatched,
            refused,
          ]),
        ),
        h("h2", {}, "Busiest clients, last few seconds"),
        table(
          ["Client", "Level", "Running", "Waiting", "Rejected", "Seat seconds"],
          clients
            .slice(0, CLIENTS_MAX)
            .map(({ name, level, running, waiting, refused, seatMs }) => [
              name,
              level,
              running,
              waiting,
              refused,
              Math.round(seatMs / 100) / 10,
            ]),
        ),
        ...(slow.length === 0 ? [] : [h("h2", {}, "Slow requests of this member"), slowTable(slow)]),
      );
    });
  } catch (error) {
    if (error instanceof ApiError) main.replaceChildren(h("p", { class: "bad" }, error.message));
  }
}

/** These need a separate permission. @param {AbortSignal} signal @returns {Promise<any[]>} */
async function slowRequests(signal) {
  try {
    return (await json(SLOW, { signal })).slice(0, SLOW_MAX);
  } catch (error) {
    if (error instanceof ApiError) return [];
    throw error;
  }
}

/** Each with its slowest phase; `quorate why` shows all phases. @param {any[]} requests */
function slowTable(requests) {
  return table(
    ["When", "Took", "Most of it", "Code", "User", "Request", "Audit id"],
    requests.map(({ receivedAt, tookMs, stages, code, user, method, uri, auditId }) => {
      const [most] = [...stages].sort((a, b) => b.ms - a.ms);
      return [
        new Date(receivedAt).toLocaleTimeString(),
        `${Math.round(tookMs)} ms`,
        most ? `${most.name}, ${Math.round(most.ms)} ms` : "",
        code,
        user,
        `${method} ${uri}`,
        auditId,
      ];
    }),
  );
}

/** Several processes may serve one port: their levels are added up. @param {any[]} views */
function joined(views) {
  /** @type {Map<string, any>} */
  const levels = new Map();
  for (const view of views) {
    for (const { name, seats, running, waiting, dispatched, refused, clients } of view.levels) {
      const level = levels.get(name) ?? {
        name,
        inUse: 0,
        limit: 0,
        running: 0,
        waiting: 0,
        dispatched: 0,
        refused: 0,
        clients: [],
      };
      level.inUse += seats.inUse;
      level.limit += seats.limit;
      level.running += running;
      level.waiting += waiting;
      level.dispatched += dispatched;
      level.refused += refused;
      level.clients.push(...clients);
      levels.set(name, level);
    }
  }
  return [...levels.values()];
}

/** @param {number} part */
function bar(part) {
  const inner = h("i");
  inner.style.width = `${Math.min(100, Math.round(part * 100))}%`;
  return h("span", { class: "bar" }, inner);
}
