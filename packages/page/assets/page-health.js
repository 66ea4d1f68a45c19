/** The banner above every view, which polls the cluster's health. */
import { ApiError, ask, json, repeat } from "./page-api.js";
import { h } from "./page-dom.js";
import { LOGGED_OUT, NO_RESPONSE, NO_STORE, problemsOf } from "./page-problems.js";

const EVERY_MS = 2000;

/** The members as of the last poll; fires `change` after each. */
export const health = Object.assign(new EventTarget(), {
  /** @type {any[] | undefined} */
  members: undefined,
});

/** @param {boolean} seesMembers */
async function readProblems(seesMembers) {
  try {
    if (seesMembers) {
      const earlier = health.members;
      /** @type {any[]} */
      const members = await json("/ui/members");
      health.members = members.sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
      health.dispatchEvent(new Event("change"));
      if (members.length > 0) return problemsOf(members, earlier);
    }
    await ask("/readyz", { accept: "text/plain" });
    return [];
  } catch (error) {
    if (!(error instanceof ApiError)) return [NO_RESPONSE];
    if (error.code === 401) return [LOGGED_OUT];
    // Everybody may ask whether the server is ready.
    if (seesMembers) return await readProblems(false);
    return error.message.includes("[-]etcd") ? [NO_STORE] : [];
  }
}

/**
 * @param {"members" | "readiness" | "anonymous"} sight What the user may see.
 * @param {AbortSignal} signal
 */
export function healthBanner(sight, signal) {
  const banner = h("div", { class: "banner", role: "alert" });
  let shown = "";
  void repeat(signal, EVERY_MS, async () => {
    /** @type {import("./page-problems.js").Problem[]} */
    const all = await readProblems(sight === "members");
    const problems = all.filter((problem) => problem !== LOGGED_OUT || sight !== "anonymous");
    // Unchanged text stays selectable, and is not read aloud again.
    if (JSON.stringify(problems) === shown) return;
    shown = JSON.stringify(problems);
    document.title = problems.length > 0 ? "(!) Quorate" : "Quorate";
    banner.replaceChildren(
      ...problems.map(({ tone, title, advice }) => {
        const parts = advice.split("`").map((part, at) => (at % 2 ? h("code", {}, part) : part));
        return h("div", { class: tone }, h("strong", {}, title), h("p", {}, ...parts));
      }),
    );
  });
  return banner;
}
