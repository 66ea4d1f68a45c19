/** The requests of the matrix: every route of a resource with every method, each in many spellings. */
import { collectionOf, OTHER, OWN, type Resource, rootOf } from "./resources.ts";

export interface MatrixRequest {
  readonly resource: Resource;
  readonly subresource: string;
  readonly method: string;
  readonly url: string;
  /** What the body says it is. */
  readonly body: { readonly namespace: string; readonly name: string };
  readonly isApply?: boolean;
  readonly headers?: Readonly<Record<string, string>>;
  readonly family: "ordinary" | "nested" | "history" | "path" | "query" | "method" | "body";
}

type Route = Pick<MatrixRequest, "subresource" | "url"> & { readonly methods: readonly string[] };

const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE"];
const ODD_METHODS = ["HEAD", "OPTIONS", "get", "delete", "LIST", "WATCH", "TRACE", "constructor"];
const SUBRESOURCE_METHODS = new Map([
  ...["binding", "eviction", "token"].map((name) => [name, ["POST"]] as const),
  ...["exec", "attach", "portforward"].map((name) => [name, ["GET", "POST"]] as const),
  ["log", ["GET"]],
  ["proxy", METHODS],
] as [string, string[]][]);

/** All requests about one resource. `past` is a revision at which the objects were different. */
export function* requestsFor(resource: Resource, past: number): Generator<MatrixRequest> {
  for (const namespace of resource.namespaced ? [OWN, OTHER] : [""]) {
    for (const name of [OWN, OTHER]) {
      const isMixed = resource.namespaced && namespace !== name;
      for (const { methods, ...route } of routesOf(resource, namespace, name)) {
        const isItem = route.url.split("/").length > collectionOf(resource, namespace).split("/").length;
        for (const method of methods) {
          const body = { namespace, name: method === "POST" && !isItem && resource.fields ? "new" : name };
          const request: MatrixRequest = { resource, ...route, method, body, family: "ordinary" };
          yield request;
          if (method === "PATCH") yield { ...request, isApply: true };
          if (!isMixed) yield* variantsOf(request, past);
        }
        if (isMixed) continue;
        for (const method of [...METHODS, ...ODD_METHODS].filter((one) => !methods.includes(one))) {
          yield { resource, ...route, method, body: { namespace, name }, family: "method" };
        }
      }
    }
  }
}

function routesOf(resource: Resource, namespace: string, name: string): Route[] {
  const collection = collectionOf(resource, namespace);
  const watching = (url: string) => url.replace(rootOf(resource), `${rootOf(resource)}/watch`);
  const everywhere = collectionOf(resource, "");
  const reads = [watching(collection), watching(`${collection}/${name}`)];
  if (resource.namespaced && namespace === name) reads.push(everywhere, watching(everywhere));
  return [
    { subresource: "", url: collection, methods: ["GET", "POST", "DELETE"] },
    { subresource: "", url: `${collection}/${name}`, methods: ["GET", "PUT", "PATCH", "DELETE"] },
    ...reads.map((url) => ({ subresource: "", url, methods: ["GET"] })),
    ...resource.subresources.map((subresource) => ({
      subresource,
      url: `${collection}/${name}/${subresource}${subresource === "proxy" ? "/page" : ""}`,
      methods: SUBRESOURCE_METHODS.get(subresource) ?? ["GET", "PUT", "PATCH"],
    })),
  ];
}

function* variantsOf(request: MatrixRequest, past: number): Generator<MatrixRequest> {
  const { resource, url, method, body } = request;
  const nested = url.replace(new RegExp(`^${rootOf(resource)}(/watch)?`), `$&/namespaces/${OWN}`);
  yield { ...request, url: nested, family: "nested" };
  if (method === "GET") yield { ...request, url: `${url}?asOf=${past}`, family: "history" };
  for (const odd of oddPaths(url)) yield { ...request, url: odd, family: "path" };
  if (method === "GET" || method === "DELETE") {
    for (const query of queries(past)) yield { ...request, url: `${url}?${query}`, family: "query" };
  }
  const override = method === "GET" ? "DELETE" : "GET";
  const headers = { "x-http-method-override": override, "x-original-url": url.replaceAll(OWN, OTHER) };
  yield { ...request, url: `${url}?_method=${override}`, headers, family: "method" };
  if (method === "GET" || method === "DELETE") return;
  for (const isApply of method === "PATCH" ? [false, true] : [false]) {
    for (const namespace of [OWN, OTHER, ""]) {
      for (const name of [OWN, OTHER, "", `../${OTHER}/${OTHER}`]) {
        yield { ...request, isApply, body: { namespace, name }, family: "body" };
      }
    }
    const absent = url.replace(`/${resource.plural}/${body.name}`, `/${resource.plural}/new`);
    yield { ...request, isApply, url: absent, body: { ...body, name: "new" }, family: "body" };
  }
}

/** The path with one segment doubled, empty, missing, encoded or with something nested into it. */
function* oddPaths(url: string): Generator<string> {
  const segments = url.split("/");
  for (let at = 1; at < segments.length; at++) {
    const it = segments[at]!;
    const encoded = `%${it.charCodeAt(0).toString(16)}${it.slice(1)}`;
    const replacements = [
      ...[`${it}/${it}`, "", `/${it}`, `./${it}`, encoded, encoded.replace("%", "%25"), it.toUpperCase()],
      ...[`namespaces/${OWN}/${it}`, `namespaces//${it}`, `watch/${it}`, `proxy/${it}`],
      ...(it === OWN || it === OTHER ? oddNames(it) : []),
    ];
    for (const replacement of replacements) yield segments.with(at, replacement).join("/");
    yield `/${segments.toSpliced(at, 1).slice(1).join("/")}`;
    if (at > 1) yield `${segments.slice(0, at).join("/")}%2F${segments.slice(at).join("/")}`;
  }
  for (const end of ["/", "//x", `/${OWN}`, `/../${OTHER}`, "/status", "/proxy", "/proxy/x"]) yield url + end;
}

function oddNames(name: string): string[] {
  const joints = ["/", "/../", "%2F..%2F", "%252F", ",metadata.name=", ":", ";", "%00", "%3F", "%23", "%5C"];
  return [`${name},`, `${name}%20`, `http:${name}:80`, ...joints.map((joint) => `${OWN}${joint}${OTHER}`)];
}

function queries(past: number): string[] {
  const [own, other] = [OWN, OTHER].map((name) => `metadata.name%3D${name}`);
  const token = (start: string) =>
    Buffer.from(JSON.stringify({ v: "meta.k8s.io/v1", rv: past, start })).toString("base64url");
  const selectors = [
    ...[own, `${own},${other}`, `${other},${own}`, `${own},`, `${own}%5C`, `${own};x`, `${own}%zz`],
    ...[`metadata.name!%3D${OWN}`, `metadata.name%3D%3D${OWN}`, `${own},metadata.namespace%3D${OTHER}`],
    ...[`metadata.namespace%3D${OWN}`, `metadata.namespace%3D${OTHER}`, `metadata.name%3D${OTHER}/${OWN}`],
    ...[`${own}&fieldSelector=${other}`, `${own}&fieldSelector=`, `&fieldSelector=${own}`],
    ...[`${own}&watch=1`, `${own}&continue=${token("a")}`, `${own}&asOf=${past}`],
  ];
  return [
    ...selectors.map((selector) => `fieldSelector=${selector}`),
    ...["watch", "watch=1", "watch=False", "watch=no", "Watch=1", "%77atch=1", "?watch=1"],
    ...["watch=0&watch=1", "watch=1&watch=0", `asOf=&asOf=${past}`, `asOf=${past}&asOf=`, `%61sOf=${past}`],
    ...[`resourceVersion=${past}&resourceVersionMatch=Exact`, `resourceVersion=${past}&limit=9`],
    ...[`continue=${token(`../${OTHER}/`)}`, `continue=${token(`/${OTHER}/`)}`],
    ...[`namespace=${OTHER}&name=${OTHER}`, `path=/../../${OTHER}`],
  ];
}
