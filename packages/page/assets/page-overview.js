/** The overview: members and request rates. */
import { ApiError, ask, repeat } from "./page-api.js";
import { pollClients } from "./page-clients.js";
import { h, size, table } from "./page-dom.js";
import { health } from "./page-health.js";

const EVERY_MS = 2000;
const POINTS_MAX = 60;
const SHOWN_MAX = 10;

/**
 * @param {HTMLElement} main
 * @param {AbortSignal} signal
 */
export async function showOverview(main, signal) {
  main.className = "cards";
  /** @param {string} title */
  const card = (title) => {
    const body = h("div", {}, h("p", { class: "faint" }, "..."));
    main.append(h("section", {}, h("h2", {}, title), body));
    return body;
  };
  const members = card("Members");
  const rate = card("Requests a second, to this member");
  const writers = card("Who writes");
  const watchers = card("Who watches");
  const busiest = card("Requests by verb and resource");
  /** @type {Map<string, number>} */
  let before = new Map();
  let beforeAt = 0;
  /** @type {number[]} */
  const points = [];
  /** @param {HTMLElement} place @param {unknown} error */
  const showError = (place, error) => {
    if (error instanceof ApiError && error.code === 403) place.parentElement?.remove();
    else if (!signal.aborted)
      place.replaceChildren(h("p", { class: "faint" }, String(/** @type {Error} */ (error).message)));
  };
  const showMembers = () => health.members && members.replaceChildren(...memberTable(health.members));
  members.parentElement?.classList.add("members");
  health.addEventListener("change", showMembers, { signal });
  showMembers();
  pollClients(writers, watchers, signal).catch((error) => {
    for (const place of [writers, watchers]) showError(place, error);
  });
  await repeat(signal, EVERY_MS, async () => {
    const now = requestCounts(await (await ask("/metrics", { accept: "text/plain", signal })).text());
    const at = performance.now();
    if (before.size > 0) {
      const seconds = (at - beforeAt) / 1000;
      const rates = [...now].map(([what, count]) => ({
        what,
        rate: Math.max(0, count - (before.get(what) ?? 0)) / seconds,
      }));
      points.push(rates.reduce((sum, one) => sum + one.rate, 0));
      if (points.length > POINTS_MAX) points.shift();
      rate.replaceChildren(spark(points));
      const shown = rates.filter((one) => one.rate > 0).sort((a, b) => b.rate - a.rate);
      busiest.replaceChildren(
        table(
          ["Request", "a second"],
          shown.slice(0, SHOWN_MAX).map((one) => [one.what, Math.round(one.rate * 10) / 10]),
        ),
      );
    }
    before = now;
    beforeAt = at;
  }).catch((error) => {
    if (error instanceof ApiError) for (const place of [rate, busiest]) showError(place, error);
  });
}

/** @param {any[]} members */
function memberTable(members) {
  if (members.length === 0) return [h("p", { class: "faint" }, "Its store is in memory, or an etcd.")];
  const newest = Math.max(0, ...members.map(({ lastIndex = 0 }) => lastIndex));
  const rows = members.map(
    ({ name, id, role, term, appliedIndex, revision, dbSizeBytes, diskMsP99, problem }) => [
      name || id,
      h(
        "span",
        { class: problem ? "bad" : role === "leader" ? "good" : "" },
        role === "unknown" ? "unreachable" : role,
      ),
      appliedIndex === undefined ? "" : newest - appliedIndex,
      term,
      revision,
      dbSizeBytes === undefined ? "" : size(dbSizeBytes),
      diskMsP99 === undefined ? "" : `${diskMsP99} ms`,
    ],
  );
  const reasons = members
    .filter(({ problem }) => problem)
    .map(({ name, id, problem }) => h("p", { class: "bad" }, `${name || id}: ${problem}`));
  return [table(["Name", "Role", "Behind", "Term", "Revision", "Data", "Disk, p99"], rows), ...reasons];
}

/** By verb and resource. @param {string} text */
function requestCounts(text) {
  /** @type {Map<string, number>} */
  const out = new Map();
  for (const [, labels = "", count] of text.matchAll(/^apiserver_request_total\{(.*)\} (\S+)$/gm)) {
    const label = (/** @type {string} */ name) =>
      new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels)?.[1] ?? "";
    const [resource, subresource] = [label("resource"), label("subresource")];
    const about = [resource, subresource].filter(Boolean).join("/") || "other paths";
    const what = `${label("verb").toLowerCase()} ${about}`;
    out.set(what, (out.get(what) ?? 0) + Number(count));
  }
  return out;
}

/** @param {readonly number[]} points */
function spark(points) {
  const most = Math.max(1, ...points);
  const line = points.map(
    (value, at) =>
      `${at === 0 ? "M" : "L"}${(at * 100) / Math.max(1, points.length - 1)} ${38 - (value / most) * 36}`,
  );
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  const path = document.createElementNS("http://www.w3.org/2000/svg", "path");
  svg.setAttribute("viewBox", "0 0 100 40");
  svg.setAttribute("preserveAspectRatio", "none");
  svg.setAttribute("class", "spark");
  path.setAttribute("d", line.join(""));
  svg.append(path);
  return h(
    "div",
    {},
    h(
      "div",
      {},
      `${Math.round(points.at(-1) ?? 0)}`,
      h("span", { class: "faint" }, `  of ${Math.round(most)} at most`),
    ),
    svg,
  );
}
