/** The logs of a pod, or of the pods that an object selects, followed live. */
import { json, readLines } from "./page-api.js";
import { h } from "./page-dom.js";
import { changedHref, currentRoute } from "./page-route.js";

const TAIL_LINES = 1000;
/** Bound: the characters that are kept. */
const KEPT_MAX = 1_000_000;
const DRAW_MS = 100;

/** The label selector of a workload or a Service; "" if it has none. @param {any} object */
export function podSelectorOf({ kind, spec }) {
  const { matchLabels, matchExpressions = [] } = spec?.selector ?? {};
  const labels = ["Service", "ReplicationController"].includes(kind) ? spec?.selector : matchLabels;
  const expressions = Array.isArray(matchExpressions) ? matchExpressions : [];
  if (kind !== "Service" && !spec?.template) return "";
  return [
    ...Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`),
    ...expressions.map(({ key, operator, values = [] }) => {
      if (operator === "Exists") return key;
      return operator === "DoesNotExist" ? `!${key}` : `${key} ${String(operator).toLowerCase()} (${values})`;
    }),
  ].join(",");
}

/**
 * @param {any} object
 * @param {HTMLElement} body
 * @param {AbortSignal} signal
 */
export async function showLogs(object, body, signal) {
  const path = `/api/v1/namespaces/${encodeURIComponent(object.metadata.namespace)}/pods`;
  const selected = `${path}?resourceVersion=0&labelSelector=${encodeURIComponent(podSelectorOf(object))}`;
  /** @type {any[]} */
  const pods = object.kind === "Pod" ? [object] : (await json(selected, { signal })).items;
  const all = pods.flatMap(({ metadata, spec }) =>
    [spec.containers, spec.initContainers ?? [], spec.ephemeralContainers ?? []]
      .flat()
      .map(({ name }) => `${metadata.name}/${name}`),
  );
  const route = currentRoute();
  const chosen = all.includes(route.container) ? route.container : all[0];
  if (chosen === undefined) return body.replaceChildren(h("p", { class: "faint" }, "It has no pods."));
  const picker = h("select", { "aria-label": "container" }, ...all.map((one) => h("option", {}, one)));
  picker.value = chosen;
  const previous = h("input", { type: "checkbox", checked: route.previous !== "" });
  const onchange = () => {
    location.hash = changedHref({ container: picker.value, previous: previous.checked ? "1" : "" });
  };
  const output = h("pre", { class: "log", tabindex: 0 });
  const note = h("span", { class: "faint" }, "following");
  const tools = h(
    "div",
    { class: "tools", onchange },
    picker,
    h("label", {}, previous, " previous run"),
    note,
  );
  body.replaceChildren(h("div", { class: "pane" }, tools, output));
  let text = "";
  let isDue = false;
  const draw = () => {
    const isAtEnd = output.scrollTop + output.clientHeight >= output.scrollHeight - 4;
    text = text.slice(-KEPT_MAX);
    output.textContent = text;
    if (isAtEnd) output.scrollTop = output.scrollHeight;
    isDue = false;
  };
  const [pod, container] = chosen.split("/");
  const mode = route.previous ? "previous" : "follow";
  const query = `container=${container}&tailLines=${TAIL_LINES}&${mode}=true`;
  try {
    await readLines(`${path}/${pod}/log?${query}`, { accept: "*/*", signal }, (line) => {
      text += `${line}\n`;
      if (!isDue) setTimeout(draw, DRAW_MS);
      isDue = true;
    });
    note.textContent = "end of the log";
  } catch (error) {
    Object.assign(note, { className: "bad", textContent: /** @type {Error} */ (error).message });
  }
}
