/** The live page: logs in, and shows one view at a time. */
import { ApiError, json, keepToken } from "./page-api.js";
import { h } from "./page-dom.js";
import { showEvents } from "./page-events.js";
import { showFlow } from "./page-flow.js";
import { showObjects } from "./page-objects.js";
import { showOverview } from "./page-overview.js";

/** @type {Record<string, (main: HTMLElement, signal: AbortSignal) => Promise<void>>} */
const VIEWS = { Overview: showOverview, Objects: showObjects, Events: showEvents, Flow: showFlow };
const names = Object.keys(VIEWS);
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
  const [, code, view] = /^#login=([\w.-]+)(?:\/(\w+))?$/.exec(location.hash) ?? [];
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
  document.body.replaceChildren(h("header", {}, h("strong", {}, "Quorate")), h("main", {}, form));
  token.focus();
}

/** @type {AbortController | undefined} */
let current;

/** @param {string} name */
function open(name) {
  current?.abort();
  current = new AbortController();
  for (const link of document.querySelectorAll("nav a")) {
    if (link.textContent === name) link.setAttribute("aria-current", "page");
    else link.removeAttribute("aria-current");
  }
  const { signal } = current;
  main.replaceChildren();
  /** @type {(main: HTMLElement, signal: AbortSignal) => Promise<void>} */ (VIEWS[name])(main, signal).catch(
    (error) => {
      if (!signal.aborted) main.replaceChildren(h("p", { class: "bad" }, error.message));
    },
  );
}

/** @param {string} user */
function showViews(user) {
  const links = names.map((name, at) => h("a", { href: `#${name}`, title: `key ${at + 1}` }, name));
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
      h(
        "span",
        { class: "bad away-note", role: "alert" },
        "No response from this member: the data is stale.",
      ),
      h("span", { class: "who", title: user }, user.slice(user.lastIndexOf(":") + 1), " ", out),
    ),
    main,
  );
  const follow = () => open(names.find((name) => `#${name}` === location.hash) ?? "Overview");
  addEventListener("hashchange", follow);
  addEventListener("keydown", (event) => {
    if (event.target instanceof HTMLInputElement && event.key !== "Escape") return;
    const name = names[Number(event.key) - 1];
    if (name !== undefined && !event.ctrlKey && !event.metaKey && !event.altKey) location.hash = name;
    if (event.key === "Escape")
      /** @type {HTMLElement | null} */ (document.querySelector("button[title=Escape]"))?.click();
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
    else showViews(user);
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
