/**
 * The URL's fragment says what is shown, so that every view can be linked and Back works:
 * `#Objects/pods/shop/web-1?namespace=shop&tab=Logs`.
 */

/**
 * @typedef {object} Route
 * @property {string} view
 * @property {string} resource As kubectl takes it: `svc`, `deployments.apps`.
 * @property {string} object `namespace/name`, or the name of a cluster-scoped object.
 * @property {string} namespace That of the picker; "" for all.
 * @property {string} tab
 * @property {string} filter
 * @property {string} container `pod/container`, whose logs are shown.
 * @property {string} previous Not empty for the logs of the container's previous run.
 */

/** @param {string} text */
function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** @returns {Route} */
export function currentRoute(hash = location.hash) {
  const [path = "", ...query] = hash.slice(1).split("?");
  const [view = "", resource = "", ...object] = path.split("/").map(decode);
  const parameters = new URLSearchParams(query.join("?"));
  const read = (/** @type {string} */ name) => parameters.get(name) ?? "";
  return {
    view,
    resource,
    object: object.join("/"),
    namespace: read("namespace"),
    tab: read("tab"),
    filter: read("filter"),
    container: read("container"),
    previous: read("previous"),
  };
}

/** The fragment of a route; the namespace stays unless one is given. @param {Partial<Route>} route */
export function hrefOf({ view = "", resource = "", object = "", ...rest }) {
  const path = [view, resource, ...object.split("/")].filter(Boolean).map(encodeURIComponent).join("/");
  const all = { namespace: rest.namespace ?? currentRoute().namespace, ...rest };
  const query = String(new URLSearchParams(Object.entries(all).filter(([, value]) => value)));
  return `#${path}${query && `?${query}`}`;
}

/** The fragment of the current route with changes. @param {Partial<Route>} changes */
export function changedHref(changes) {
  return hrefOf({ ...currentRoute(), ...changes });
}

/** Changes the URL without a step for Back. @param {Partial<Route>} changes */
export function replaceRoute(changes) {
  history.replaceState(undefined, "", changedHref(changes));
}

/**
 * The link to the object of an owner reference or an event.
 *
 * @param {{ apiVersion?: string, kind?: string, namespace?: string, name?: string }} reference
 */
export function referenceHref({ apiVersion = "", kind = "", namespace, name }) {
  const group = apiVersion.includes("/") ? `.${apiVersion.split("/")[0]}` : "";
  const object = [namespace, name].filter(Boolean).join("/");
  return hrefOf({ view: "Objects", resource: kind.toLowerCase() + group, object });
}
