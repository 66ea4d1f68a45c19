/** The object browser: the resources, the objects of one in a live table, and one object in full. */
import { listPages, repeat, watch } from "./page-api.js";
import { h } from "./page-dom.js";
import { showObject } from "./page-object.js";
import { collectionPath, findResource, readPermissions, readResources } from "./page-resources.js";
import { currentRoute, hrefOf } from "./page-route.js";
import { filterField, RowList } from "./page-table.js";

const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
const BAD_STATUS = /Err|BackOff|Fail|Invalid|NotReady|Unknown|OOMKilled|Evicted|Lost|ExitCode|Signal/;
const WAITING_STATUS = /Pending|Creating|Init|Terminating|Suspended|Scheduling/;

/**
 * @typedef {import("./page-resources.js").Resource} Resource
 * @typedef {import("./page-table.js").Row} Row
 */

/**
 * Follows the URL's resource and object until the signal aborts. The table stays alive behind an object.
 *
 * @param {HTMLElement} main
 * @param {AbortSignal} signal
 */
export async function showObjects(main, signal) {
  main.className = "wide";
  const { namespace } = currentRoute();
  const [all, everywhere, here] = await Promise.all([
    readResources(),
    readPermissions(),
    namespace ? readPermissions(namespace) : undefined,
  ]);
  signal.throwIfAborted();
  const canList = (/** @type {Resource} */ one) => ((one.isNamespaced && here) || everywhere).canList(one);
  const names = h("div", {});
  const search = h("input", { placeholder: "find resource", type: "search", "aria-label": "resources" });
  const pane = h("div", { class: "pane" });
  main.replaceChildren(h("div", { class: "resources" }, search, names), pane);
  /** @type {{ resource: Resource, stop: AbortController, show: () => void } | undefined} */
  let table;
  let detail = new AbortController();
  const draw = () => {
    const wanted = search.value.trim().toLowerCase();
    const exact = findResource(all, wanted);
    const found = all.filter((one) => (wanted ? one.id.includes(wanted) : canList(one)));
    names.replaceChildren(
      ...[...new Set([...(exact ? [exact] : []), ...found])].map((resource) =>
        h(
          "a",
          {
            href: hrefOf({ view: "Objects", resource: resource.id }),
            title: resource.id,
            class: canList(resource) ? undefined : "faint",
            "aria-current": resource === table?.resource,
          },
          resource.plural,
          h("small", {}, resource.group),
        ),
      ),
    );
  };
  const follow = () => {
    const route = currentRoute();
    detail.abort();
    detail = new AbortController();
    const resource = route.resource ? findResource(all, route.resource) : (all.find(canList) ?? all[0]);
    if (!resource) return pane.replaceChildren(h("p", {}, `The server has no resource "${route.resource}".`));
    if (table?.resource !== resource) {
      table?.stop.abort();
      const stop = new AbortController();
      table = { resource, stop, show: tableOf(resource, pane, AbortSignal.any([signal, stop.signal])) };
      draw();
    }
    if (route.object) void showObject(all, resource, pane, AbortSignal.any([signal, detail.signal]));
    else table.show();
  };
  search.addEventListener("input", draw);
  search.addEventListener("keydown", ({ key }) => key === "Enter" && names.querySelector("a")?.click());
  addEventListener("hashchange", follow, { signal });
  draw();
  follow();
}

/**
 * A function that puts the resource's table into the pane. The objects are read from its first call on.
 *
 * @param {Resource} resource
 * @param {HTMLElement} pane
 * @param {AbortSignal} signal
 */
function tableOf(resource, pane, signal) {
  const { namespace } = currentRoute();
  const showsNamespace = resource.isNamespaced && namespace === "";
  const where = resource.isNamespaced && namespace ? ` in the namespace ${namespace}` : "";
  /** @type {Map<string, Row>} */
  let rows = new Map();
  let isLoaded = false;
  const count = h("span", { class: "faint" });
  const list = new RowList(({ key }) => {
    location.hash = hrefOf({ view: "Objects", resource: resource.id, object: key, filter: filter.value });
  }, signal);
  const draw = () => list.show(filtered);
  const filter = filterField(list, draw);
  const filtered = () => {
    const wanted = filter.value.toLowerCase();
    const shown = [...rows.values()].filter(
      ({ cells }) => wanted === "" || cells.some((cell) => cell.toLowerCase().includes(wanted)),
    );
    const total = isLoaded ? `${rows.size}` : `${rows.size}, loading ...`;
    count.textContent = wanted === "" ? total : `${shown.length} of ${total}`;
    if (isLoaded) list.note(shown.length > 0 ? "" : `No ${wanted && "matching "}${resource.plural}${where}.`);
    else if (shown.length > 0) list.note("");
    return shown.sort((a, b) => (a.key < b.key ? -1 : 1));
  };
  /** The columns that kubectl shows without `-o wide`. @type {{ name: string, at: number }[]} */
  let columns = [];
  /** @param {any} table @returns {Row[]} */
  const take = (table) => {
    if (table.columnDefinitions?.length) {
      columns = /** @type {{ name: string, priority: number }[]} */ (table.columnDefinitions)
        .map(({ name, priority }, at) => ({ name, priority, at }))
        .filter(({ priority }) => !priority);
      list.columns([...(showsNamespace ? ["Namespace"] : []), ...columns.map(({ name }) => name)]);
    }
    return (table.rows ?? []).map((/** @type {any} */ row) => rowOf(row, columns, showsNamespace));
  };
  const path = collectionPath(resource, namespace);
  const readAll = async () => {
    /** @type {Map<string, Row>} */
    const listed = new Map();
    let revision = "";
    for await (const page of listPages(path, { accept: TABLE, signal })) {
      for (const row of take(page)) listed.set(row.key, row);
      revision = page.metadata.resourceVersion;
      // The first list is shown as it arrives; a later one replaces the rows once it is whole.
      isLoaded ||= !page.metadata.continue;
      if (!isLoaded || !page.metadata.continue) rows = listed;
      draw();
    }
    return revision;
  };
  const follow = async () => {
    const revision = await readAll().catch((error) => {
      list.fail(error, resource.isNamespaced);
      throw error;
    });
    await watch(path, revision, { accept: TABLE, signal }, ({ type, object }) => {
      for (const row of take(object)) {
        if (type === "DELETED") rows.delete(row.key);
        else rows.set(row.key, row);
      }
      draw();
    });
  };
  const tools = h("div", { class: "tools" }, h("strong", {}, resource.plural), filter, count);
  let isFollowing = false;
  return () => {
    pane.replaceChildren(tools, list.element);
    filter.value = currentRoute().filter;
    if (rows.size > 0) draw();
    list.focus();
    if (isFollowing) return;
    isFollowing = true;
    // A failed list has been reported; without the right to watch, the rows stay as they were listed.
    repeat(signal, 1000, follow).catch(() => count.append(rows.size > 0 ? " (not live)" : ""));
  };
}

/**
 * @param {any} row
 * @param {readonly { name: string, at: number }[]} columns
 * @param {boolean} showsNamespace
 * @returns {Row}
 */
function rowOf({ cells, object }, columns, showsNamespace) {
  const { name, namespace, creationTimestamp: since } = object.metadata;
  const texts = columns.map(({ at }) => String(cells[at] ?? ""));
  const status = texts[columns.findIndex((column) => column.name === "Status")] ?? "";
  const ageAt = columns.findIndex((column) => column.name === "Age");
  return {
    key: namespace ? `${namespace}/${name}` : name,
    cells: showsNamespace ? [namespace, ...texts] : texts,
    tone: BAD_STATUS.test(status) ? "bad" : WAITING_STATUS.test(status) ? "warn" : "",
    age: { column: ageAt < 0 ? -1 : ageAt + Number(showsNamespace), since },
  };
}
