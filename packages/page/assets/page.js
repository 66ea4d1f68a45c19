/** The live page: logs in, and shows one view at a time. */
import { ApiError, json, keepToken } from "./page-api.js";
import { h } from "./page-dom.js";
import { showEvents } from "./page-events.js";
import { showFlow } from "./page-flow.js";
import { healthBanner } from "./page-health.js";
import { namespacePicker } from "./page-namespaces.js";
import { showObjects } from "./page-objects.js";
import { showOverview } from "./page-overview.js";
import { readPermissions } from "./page-resources.js";
import { currentRoute, hrefOf, replaceRoute } from "./page-route.js";

/** @type {Record<string, (main: HTMLElement, signal: AbortSignal) => Promise<void>>} */
const VIEWS = { Overview: showOverview, Objects: showObjects, Events: showEvents, Flow: showFlow };
/** The views that need more than a right to objects. */
const NEEDS = new Map([
  ["Overview", "/ui/members"],
  ["Flow", "/debug/api_priority_and_fairness/state"],
]);
const main = h("main");

/** The user's name; undefined if not logged in. @returns {Promise<string | undefined>} */
async function whoAmI() {
  const review = { apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview" };
  try {
    const { status } = await json("/apis/authentication.k8s.io/v1/selfsubjectreviews", {
      method: "POST",
      body: review,
    });
    const { username } = status.userInfo;
    return username === "system:anonymous" ? undefined : username;
  } catch (error) {
    if (error instanceof ApiError && error.code < 500) return undefined;
    throw error;
  }
}

/** A link brings a code that works once, and a view: `#login=CODE/Objects`. @returns {Promise<string>} */
async function takeCode() {
  const [, code, view] = /^#login=([\w.-]+)(?:\/(.+))?$/.exec(location.hash) ?? [];
  if (code === undefined) return "";
  history.replaceState(undefined, "", location.pathname + (view ? `#${view}` : ""));
  try {
    keepToken((await json("/ui/login", { method: "POST", body: { code } })).token);
    return "";
  } catch (error) {
    return /** @type {Error} */ (error).message;
  }
}

/** @param {string} problem */
function showLogin(problem) {
  const token = h("textarea", { name: "token", "aria-label": "token", spellcheck: false });
  const form = h(
    "form",
    {
      class: "login",
      onsubmit: (event) => {
        event.preventDefault();
        keepToken(token.value.trim());
        void start();
      },
    },
    h("h2", {}, "Log in"),
    h(
      "p",
      {},
      "Run ",
      h("code", {}, "quorate ui"),
      " beside the cluster: it prints a link that lets you in. Or paste a token, as ",
      h("code", {}, "kubectl create token"),
      " makes them.",
    ),
    token,
    h("div", {}, h("button", {}, "Log in")),
    problem === "" ? undefined : h("p", { class: "bad" }, problem),
  );
  const header = h("header", {}, h("strong", {}, "Quorate"));
  document.body.replaceChildren(header, healthBanner("anonymous", restart()), h("main", {}, form));
  token.focus();
}

let current = new AbortController();

/** Ends the view or the login form that is shown; returns the signal for the next. */
function restart() {
  current.abort();
  current = new AbortController();
  return current.signal;
}

/** @param {string} name */
function open(name) {
  const signal = restart();
  main.replaceChildren();
  VIEWS[name]?.(main, signal).catch((error) => {
    if (!signal.aborted) main.replaceChildren(h("p", { class: "bad" }, error.message));
  });
}

/** @param {string} user */
async function showViews(user) {
  const { canGet, canList } = await readPermissions();
  const names = Object.keys(VIEWS);
  const allowed = names.filter((name) => !NEEDS.has(name) || canGet(NEEDS.get(name) ?? ""));
  // A user without cluster-wide rights starts in their own namespace.
  if (currentRoute().namespace === "" && !canList({ group: "", plural: "pods" })) {
    const namespace = /^system:serviceaccount:([^:]+):/.exec(user)?.[1] ?? "default";
    const isOwn = user.startsWith("system:serviceaccount:kube-system:quorate-ui-");
    if (!isOwn) replaceRoute({ view: currentRoute().view || "Objects", namespace });
  }
  const links = allowed.map((name) => h("a", { title: `key ${names.indexOf(name) + 1}` }, name));
  const picker = namespacePicker(canList({ group: "", plural: "namespaces" }));
  const out = h(
    "button",
    {
      class: "link",
      onclick: () => {
        keepToken("");
        location.reload();
      },
    },
    "log out",
  );
  document.body.replaceChildren(
    h(
      "header",
      {},
      h("strong", {}, "Quorate"),
      h("nav", {}, ...links),
      picker,
      h("span", { class: "who", title: user }, user.slice(user.lastIndexOf(":") + 1)),
      out,
    ),
    healthBanner(allowed.includes("Overview") ? "members" : "readiness", new AbortController().signal),
    main,
  );
  let shown = "";
  const follow = () => {
    const { view, namespace } = currentRoute();
    const name = allowed.find((one) => one === view) ?? allowed[0] ?? "";
    if (view !== name && !view.startsWith("login=")) replaceRoute({ view: name });
    for (const link of links) {
      link.href = hrefOf({ view: link.text });
      link.ariaCurrent = link.text === name ? "page" : null;
    }
    picker.hidden = NEEDS.has(name);
    // Objects follows the rest of the URL itself.
    const key = name === "Objects" ? `${name}/${namespace}` : location.hash;
    if (shown !== key) open(name);
    shown = key;
  };
  addEventListener("hashchange", follow);
  addEventListener("keydown", (event) => {
    const isTyping = event.target instanceof HTMLInputElement || event.target instanceof HTMLSelectElement;
    if (isTyping && event.key !== "Escape") return;
    const name = names[Number(event.key) - 1];
    if (name !== undefined && !event.ctrlKey && !event.metaKey && !event.altKey)
      location.hash = hrefOf({ view: name });
    if (event.key === "Escape")
      /** @type {HTMLElement | null} */ (document.querySelector("a[title=Escape]"))?.click();
    const filter = /** @type {HTMLElement | null} */ (document.querySelector("[data-filter]"));
    if (event.key !== "/" || filter === null) return;
    event.preventDefault();
    filter.focus();
  });
  follow();
}

async function start() {
  const problem = await takeCode();
  try {
    const user = await whoAmI();
    if (user === undefined)
      showLogin(problem || (sessionStorage.length > 0 ? "That token is not valid." : ""));
    else await showViews(user);
  } catch (error) {
    document.body.replaceChildren(
      h(
        "main",
        {},
        h("p", { class: "bad" }, `The server does not respond: ${/** @type {Error} */ (error).message}`),
      ),
    );
    await new Promise((resolve) => setTimeout(resolve, 2000));
    await start();
  }
}

// A link that is pasted over the open page changes no more than its fragment.
addEventListener("hashchange", () => location.hash.startsWith("#login=") && location.reload());

await start();
