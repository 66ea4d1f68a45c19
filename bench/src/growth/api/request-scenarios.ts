/** Scenarios about the request itself: the encodings of bodies, headers, query strings, and selectors. */
import { type Call, CORE, dryRun, mapOf, type Plan, patch, post, type Scenario, times } from "./scenario.ts";

const MAPS = `${CORE}/configmaps`;
/** Selectors run over one object for so many of their terms, and over OBJECTS_MAX at most. */
const TERMS_PER_OBJECT = 10;
const OBJECTS_MAX = 2000;
const WATCHED_WRITES = 20;

type Plans = Record<string, (items: number, name: string) => Plan>;

const lines = (n: number, line: (index: number) => string, separator = "") => times(n, line).join(separator);
const create = (type: string, body: unknown, path = MAPS): Plan => ({
  call: { ...dryRun(post(path, body)), headers: { "content-type": type, accept: type } },
});
const yaml = (text: string, path = MAPS) =>
  create("application/yaml", `metadata:\n  name: new\n${text}`, path);
const json = (text: string) => create("application/json", `{"metadata":{"name":"new"},${text}}`);

function cborHead(major: number, count: number): Buffer {
  const head = Buffer.from([(major << 5) | 26, 0, 0, 0, 0]);
  head.writeUInt32BE(count, 1);
  return head;
}

/** Of maps and strings of up to 23 bytes. */
function cborOf(value: unknown): Buffer {
  if (typeof value === "string")
    return Buffer.concat([Buffer.from([0x40 | value.length]), Buffer.from(value)]);
  const entries = Object.entries(value as object);
  return Buffer.concat([cborHead(5, entries.length), ...entries.flat().map(cborOf)]);
}

const BODIES: Plans = {
  "YAML map": (n) => yaml(`data:\n${lines(n, (i) => `  k${i}: a\n`)}`),
  "YAML list": (n) => yaml(`secrets:\n${lines(n, (i) => `- name: a${i}\n`)}`, `${CORE}/serviceaccounts`),
  "YAML flow list": (n) => yaml(`other: [${lines(n, () => "0", ",")}]`),
  "YAML repeated keys": (n) => yaml(`data:\n${lines(n, () => "  k: a\n")}`),
  "YAML aliases": (n) => yaml(`data:\n  a: &a a\n${lines(n, (i) => `  k${i}: *a\n`)}`),
  "YAML unindented brackets": (n) => yaml(`other: [\n${lines(n, () => "a,\n")}]`),
  "YAML broken at its end": (n) => yaml(`data:\n${lines(n, (i) => `  k${i}: a\n`)} [`),
  "YAML apply": (n) => {
    const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: new\n";
    const body = `${head}data:\n${lines(n, (i) => `  k${i}: a\n`)}`;
    return { call: dryRun(patch("apply", `${MAPS}/new?fieldManager=a`, body)) };
  },
  "CBOR map": (n) =>
    create("application/cbor", cborOf({ metadata: { name: "new" }, data: mapOf(n, () => "a") })),
  "JSON repeated keys": (n) => json(`"data":{${lines(n, (i) => `"k${i >> 1}":""`, ",")}}`),
  "JSON broken at its end": (n) => json(`"other":[${lines(n, () => "0", ",")}`),
  "JSON control characters": (n) => json(`"data":{"${"\x7f".repeat(3 * n)}":""}`),
  "JSON long quantity": (n) =>
    create(
      "application/json",
      { metadata: { name: "new" }, spec: { hard: { cpu: `1${"0".repeat(3 * n)}` } } },
      `${CORE}/resourcequotas`,
    ),
  "strategic-patch one container many times": (n, name) => ({
    setUp: [
      post(`${CORE}/podtemplates`, {
        metadata: { name },
        template: { spec: { containers: [{ name: "c", image: "i" }] } },
      }),
    ],
    call: dryRun(
      patch("strategic", `${CORE}/podtemplates/${name}`, {
        template: { spec: { containers: times(n, (i) => ({ name: "c", env: [{ name: `a${i}` }] })) } },
      }),
    ),
  }),
};

const get = (query: string, headers: Call["headers"] = {}): Plan => ({
  call: { method: "GET", path: `${MAPS}?${query}`, headers },
});
const impersonate = (headers: Call["headers"]) => get("", { "impersonate-user": "a", ...headers });

const HEADS: Plans = {
  Accept: (n) => get("", { accept: lines(n, (i) => `a/b${i}`, ",") }),
  "Accept parameters": (n) => get("", { accept: `application/json${lines(n, (i) => `;a${i}=b`)}` }),
  "User-Agent": (n) => ({
    call: {
      ...dryRun(post(MAPS, { metadata: { name: "new" } })),
      headers: { "user-agent": "a /".repeat(n) },
    },
  }),
  "X-Forwarded-For": (n) =>
    get("", { "x-forwarded-for": lines(n, (i) => `10.0.${(i >> 8) & 255}.${i & 255}`, ",") }),
  "Impersonate-Group": (n) => impersonate({ "impersonate-group": times(Math.ceil(n / 25), (i) => `a${i}`) }),
  "query parameters": (n) => get(lines(n, (i) => `a${i}=b`, "&")),
  "query dryRun": (n) => ({
    call: post(`${MAPS}?${lines(n, () => "dryRun=a", "&")}`, { metadata: { name: "new" } }),
  }),
  "query fieldManager": (n) => ({
    call: dryRun(post(`${MAPS}?fieldManager=${"%01".repeat(n)}`, { metadata: { name: "new" } })),
  }),
  "query limit": (n) => get(`limit=${"1".repeat(n)}`),
  "query timeout": (n) => get(`timeout=${"1s".repeat(n)}`),
  "path segments": (n) => ({ call: { method: "GET", path: `${MAPS}${"/a".repeat(n)}` } }),
};

const SELECTORS: Record<string, (terms: number) => string> = {
  "label terms": (n) => `labelSelector=${lines(n, (i) => `!b${i}`, ",")}`,
  "label values": (n) => `labelSelector=a+notin+(${lines(n, (i) => `b${i}`, ",")})`,
  "invalid label values": (n) => `labelSelector=a+in+(${lines(n, (i) => `-${i}`, ",")})`,
  "field terms": (n) => `fieldSelector=${lines(n, (i) => `metadata.name!=b${i}`, ",")}`,
};

function* selectorScenarios(): Iterable<Scenario> {
  const secrets = `${CORE}/secrets`;
  for (const [selector, queryOf] of Object.entries(SELECTORS)) {
    for (const verb of ["list", "watch", "deletecollection"]) {
      const plan = (n: number, name: string): Plan => {
        const count = Math.min(OBJECTS_MAX, Math.ceil(n / TERMS_PER_OBJECT));
        const setUp = times(count, (i) =>
          post(secrets, { metadata: { name: `${name}-${i}`, labels: { a: `a${i}` } } }),
        );
        const path = `${secrets}?${queryOf(n)}`;
        if (verb === "list") return { setUp, call: { method: "GET", path } };
        if (verb === "deletecollection") return { setUp, call: dryRun({ method: "DELETE", path }) };
        const meanwhile = times(WATCHED_WRITES, (i) =>
          patch("merge", `${secrets}/${name}-0`, { metadata: { labels: { a: `c${i}` } } }),
        );
        return { setUp, call: { method: "GET", path: `${path}&watch=true` }, meanwhile };
      };
      yield { name: `selector ${selector} ${verb}`, group: "selector", itemsMax: 40_000, plan };
    }
  }
}

/** Named `body <case>`, `head <case>` and `selector <case> <verb>`. */
export function* requestScenarios(): Iterable<Scenario> {
  for (const [topic, plans] of Object.entries({ body: BODIES, head: HEADS })) {
    for (const [name, plan] of Object.entries(plans)) yield { name: `${topic} ${name}`, plan };
  }
  yield* selectorScenarios();
}
