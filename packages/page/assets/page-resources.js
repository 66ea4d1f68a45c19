/** The resources that the server has, and which of them the user may list. */
import { json } from "./page-api.js";

const DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
/** What people look for first. */
const FIRST = [
  "pods",
  "deployments.apps",
  "services",
  "configmaps",
  "secrets",
  "nodes",
  "namespaces",
  "customresourcedefinitions.apiextensions.k8s.io",
];
/** No namespace can have this name, so the rules in it are those that apply in all. */
const NO_NAMESPACE = "-";

/**
 * @typedef {object} Resource
 * @property {string} id `pods`, `deployments.apps`.
 * @property {string} root `/api/v1`, `/apis/apps/v1`.
 * @property {string} plural
 * @property {string} group
 * @property {string} kind
 * @property {string[]} names Plural, singular, kind and short names, in lower case.
 * @property {boolean} isNamespaced
 */

/** @returns {Promise<Resource[]>} */
export async function readResources() {
  const lists = await Promise.all(["/api", "/apis"].map((path) => json(path, { accept: DISCOVERY })));
  /** @type {Map<string, Resource>} */
  const found = new Map();
  for (const { metadata, versions = [] } of lists.flatMap(({ items }) => items ?? [])) {
    const group = metadata?.name ?? "";
    // The preferred version comes first.
    for (const { version, resources = [] } of versions) {
      for (const {
        resource: plural,
        singularResource,
        shortNames,
        responseKind,
        scope,
        verbs,
      } of resources) {
        const id = group === "" ? plural : `${plural}.${group}`;
        if (!verbs?.includes("list") || found.has(id)) continue;
        const kind = responseKind?.kind ?? "";
        const names = [plural, singularResource, kind.toLowerCase(), ...(shortNames ?? [])].filter(Boolean);
        const root = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
        found.set(id, { id, root, plural, group, kind, names, isNamespaced: scope === "Namespaced" });
      }
    }
  }
  const rank = (/** @type {Resource} */ { id }) => (FIRST.includes(id) ? FIRST.indexOf(id) : FIRST.length);
  return [...found.values()].sort((a, b) => rank(a) - rank(b) || a.id.localeCompare(b.id));
}

/**
 * The resource of a word as kubectl takes it; without a group the core group wins.
 *
 * @param {readonly Resource[]} all
 * @param {string} word
 */
export function findResource(all, word) {
  const [name = "", ...rest] = word.toLowerCase().split(".");
  const named = all.filter(({ names }) => names.includes(name));
  return named.find(({ group }) => group === rest.join(".")) ?? (rest.length === 0 ? named[0] : undefined);
}

/** @param {Resource} resource @param {string} namespace "" for all. */
export function collectionPath({ root, plural, isNamespaced }, namespace) {
  const scope = isNamespaced && namespace ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  return `${root}${scope}/${plural}`;
}

/** What the user may do in a namespace ("": in all). Where the server can't tell, everything is tried. */
export async function readPermissions(namespace = "") {
  const body = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectRulesReview",
    spec: { namespace: namespace || NO_NAMESPACE },
  };
  const { status } = await json("/apis/authorization.k8s.io/v1/selfsubjectrulesreviews", {
    method: "POST",
    body,
  }).catch(() => ({ status: { incomplete: true } }));
  /** @param {string[] | undefined} list @param {string} value */
  const has = (list, value) =>
    (list ?? []).some((one) => one === value || (one.endsWith("*") && value.startsWith(one.slice(0, -1))));
  /** @type {Record<string, string[]>[]} */
  const rules = [...(status.resourceRules ?? []), ...(status.nonResourceRules ?? [])];
  const lists = rules.filter((rule) => has(rule.verbs, "list") && !rule.resourceNames?.length);
  return {
    /** @param {Pick<Resource, "group" | "plural">} resource @returns {boolean} */
    canList: ({ group, plural }) =>
      status.incomplete || lists.some((rule) => has(rule.apiGroups, group) && has(rule.resources, plural)),
    /** @param {string} path @returns {boolean} */
    canGet: (path) =>
      status.incomplete || rules.some((rule) => has(rule.verbs, "get") && has(rule.nonResourceURLs, path)),
  };
}
