/** What is written and watched on this member, and by whom. */
import { json, repeat } from "./page-api.js";
import { h, table } from "./page-dom.js";

/** @typedef {{ user: string, program: string, resource: string, writes: number, watches: number }} Row */

const EVERY_MS = 2000;
const SHOWN_MAX = 10;

/**
 * Keeps both tables up to date until the signal aborts.
 *
 * @param {HTMLElement} writers
 * @param {HTMLElement} watchers
 * @param {AbortSignal} signal
 */
export function pollClients(writers, watchers, signal) {
  /** @type {{ at: number, rows: Row[] } | undefined} */
  let before;
  return repeat(signal, EVERY_MS, async () => {
    /** @type {Row[]} */
    const rows = await json("/debug/client_activity", { signal });
    const at = performance.now();
    watchers.replaceChildren(ranked(rows, "watches", ({ watches }) => watches));
    if (before) {
      const seconds = (at - before.at) / 1000;
      const since = [...rows, ...before.rows.map((row) => ({ ...row, writes: -row.writes }))];
      writers.replaceChildren(ranked(since, "a second", ({ writes }) => writes / seconds));
    }
    before = { at, rows };
  });
}

/**
 * One line a client, the busiest first.
 *
 * @param {readonly Row[]} rows
 * @param {string} unit
 * @param {(row: Row) => number} amountOf
 */
function ranked(rows, unit, amountOf) {
  /** @param {readonly Row[]} all @param {(row: Row) => string} keyOf */
  const summed = (all, keyOf) =>
    [...Map.groupBy(all, keyOf)]
      .map(([key, own]) => ({ key, own, sum: own.reduce((sum, row) => sum + amountOf(row), 0) }))
      .filter(({ sum }) => sum >= 0.05)
      .sort((a, b) => b.sum - a.sum);
  const clients = summed(rows, ({ user, program }) =>
    program && program !== user ? `${user} (${program})` : user,
  );
  if (clients.length === 0) return h("p", { class: "faint" }, "Nobody.");
  const lines = clients.slice(0, SHOWN_MAX).map(({ key, own, sum }) => {
    const what = summed(own, ({ resource }) => resource)
      .map((one) => one.key)
      .join(", ");
    const cut = (/** @type {string} */ text) => h("span", { class: "cut", title: text }, text);
    return [cut(key), cut(what), Math.round(sum * 10) / 10];
  });
  return table(["Client", "Resources", unit], lines);
}
