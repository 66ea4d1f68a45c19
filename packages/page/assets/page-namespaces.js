/** The namespace picker: a list for users who may list namespaces, and a text field for the others. */
import { json } from "./page-api.js";
import { h } from "./page-dom.js";
import { changedHref, currentRoute } from "./page-route.js";

/** @param {boolean} canList */
export function namespacePicker(canList) {
  const label = { "aria-label": "namespace", class: "namespace" };
  const picker = canList ? h("select", label) : h("input", { ...label, placeholder: "namespace" });
  /** @type {string[]} */
  let names = [];
  let offered = "";
  const show = () => {
    const { namespace } = currentRoute();
    const all = [...new Set(["", ...names, namespace])];
    if (canList && offered !== JSON.stringify(all)) {
      offered = JSON.stringify(all);
      picker.replaceChildren(...all.map((value) => h("option", { value }, value || "all namespaces")));
    }
    picker.value = namespace;
  };
  const load = async () => {
    const list = await json("/api/v1/namespaces?resourceVersion=0").catch(() => undefined);
    if (list) names = list.items.map((/** @type {any} */ { metadata }) => metadata.name).sort();
    show();
  };
  picker.addEventListener("change", () => {
    location.hash = changedHref({ namespace: picker.value.trim(), object: "", tab: "", container: "" });
  });
  addEventListener("hashchange", show);
  show();
  if (canList) {
    void load();
    for (const type of ["focus", "pointerenter"]) picker.addEventListener(type, load);
  }
  return picker;
}
