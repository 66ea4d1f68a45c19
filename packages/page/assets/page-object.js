/** One object: its owners, and a tab each for its YAML, events, logs and history. */
import { json, repeat } from "./page-api.js";
import { h } from "./page-dom.js";
import { eventList } from "./page-events.js";
import { readYaml, showHistory, withoutManagedFields } from "./page-history.js";
import { podSelectorOf, showLogs } from "./page-logs.js";
import { secretMasker } from "./page-mask.js";
import { collectionPath, findResource } from "./page-resources.js";
import { changedHref, currentRoute, hrefOf, referenceHref } from "./page-route.js";

/** @typedef {import("./page-resources.js").Resource} Resource */

const EVERY_MS = 2000;
/** Bound: owners may form a cycle. */
const OWNER_DEPTH_MAX = 5;

/** @param {Resource} resource @param {string} namespace @param {string} name */
function pathOf(resource, namespace, name) {
  return `${collectionPath(resource, namespace)}/${encodeURIComponent(name)}`;
}

/**
 * Shows the object of the URL.
 *
 * @param {readonly Resource[]} all
 * @param {Resource} resource
 * @param {HTMLElement} pane
 * @param {AbortSignal} signal
 */
export async function showObject(all, resource, pane, signal) {
  const route = currentRoute();
  const [name = "", namespace = route.namespace || "default"] = route.object.split("/").reverse();
  const path = pathOf(resource, namespace, name);
  const href = hrefOf({ view: "Objects", resource: resource.id, filter: route.filter });
  const title = h("strong", {}, resource.isNamespaced ? `${namespace}/${name}` : name);
  const top = h("div", { class: "tools" }, h("a", { href, title: "Escape" }, resource.plural), "›", title);
  const owners = h("div", { class: "owners faint" });
  const tabs = h("nav", { class: "tabs" });
  const body = h("div", { class: "steps" }, h("p", { class: "faint" }, "Loading ..."));
  pane.replaceChildren(h("div", {}, top, owners, tabs), body);
  /** @param {unknown} error */
  const fail = (error) =>
    body.replaceChildren(h("p", { class: "bad" }, /** @type {Error} */ (error).message));
  try {
    const object = await json(`${path}?resourceVersion=0`, { signal });
    void showOwners(all, object, owners, signal);
    const hasLogs = resource.id === "pods" || (resource.isNamespaced && podSelectorOf(object) !== "");
    const names = ["YAML", "Events", ...(hasLogs ? ["Logs"] : []), "History"];
    const tab = names.includes(route.tab) ? route.tab : "YAML";
    const linkTo = (/** @type {string} */ one) =>
      h("a", { href: changedHref({ tab: one }), "aria-current": one === tab && "page" }, one);
    tabs.append(...names.map(linkTo));
    if (tab === "Logs") return await showLogs(object, body, signal);
    if (tab === "Events") return body.replaceChildren(eventList(signal, object));
    let drawing = new AbortController();
    /** @param {boolean} isMasked */
    const draw = (isMasked) => {
      drawing.abort();
      drawing = new AbortController();
      const own = AbortSignal.any([signal, drawing.signal]);
      const show = tab === "History" ? showHistory : showYaml;
      show(path, body, isMasked, own).catch((error) => own.aborted || fail(error));
    };
    // Not in the URL: a link must not uncover a Secret.
    if (resource.id === "secrets") tabs.append(revealButton(draw));
    draw(resource.id === "secrets");
  } catch (error) {
    fail(error);
  }
}

/** @param {(isMasked: boolean) => void} draw */
function revealButton(draw) {
  const button = h("button", { class: "reveal" }, "Show values");
  let isMasked = true;
  button.addEventListener("click", () => {
    isMasked = !isMasked;
    button.textContent = isMasked ? "Show values" : "Hide values";
    draw(isMasked);
  });
  return button;
}

/** @type {typeof showHistory} */
function showYaml(path, body, isMasked, signal) {
  const output = h("pre");
  body.replaceChildren(output);
  return repeat(signal, EVERY_MS, async () => {
    const yaml = withoutManagedFields(await readYaml(`${path}?resourceVersion=0`, signal));
    const text = isMasked ? secretMasker()(yaml) : yaml;
    if (output.textContent !== text) output.textContent = text;
  });
}

/**
 * Links the object's owners, then the owners of its controller, and so on, as far as the user may read them.
 *
 * @param {readonly Resource[]} all
 * @param {any} object
 * @param {HTMLElement} place
 * @param {AbortSignal} signal
 */
async function showOwners(all, object, place, signal) {
  const { namespace } = object.metadata;
  for (let [depth, owned] = [0, object]; depth < OWNER_DEPTH_MAX; depth++) {
    /** @type {any[]} */
    const references = owned?.metadata.ownerReferences ?? [];
    for (const [at, reference] of references.entries()) {
      const link = h("a", { href: referenceHref({ ...reference, namespace }) }, reference.name);
      place.append(at > 0 ? ", " : depth === 0 ? "Owned by " : ", owned by ", `${reference.kind} `, link);
    }
    const [only] = references;
    if (references.length !== 1) return;
    const resource = findResource(all, currentRoute(referenceHref(only)).resource);
    if (!resource) return;
    const path = `${pathOf(resource, namespace, only.name)}?resourceVersion=0`;
    owned = await json(path, { signal }).catch(() => undefined);
  }
}
