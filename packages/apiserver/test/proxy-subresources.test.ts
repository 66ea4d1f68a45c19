import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { Readable } from "node:stream";
import { gunzipSync, gzipSync } from "node:zlib";
import anyTest, { type TestFn } from "ava";
import { proxiedLink, rewriteLinks } from "../src/proxy/page-links.ts";
import { ApiClient, type Json } from "./support/api-client.ts";
import { startTestServer, type TestServer } from "./support/test-server.ts";

interface Context {
  readonly started: TestServer;
  readonly client: ApiClient;
  /** Where the server wanted to connect to. */
  readonly asked: string[];
}

const test = anyTest as TestFn<Context>;
const PODS = "/api/v1/namespaces/default/pods";
const SERVICES = "/api/v1/namespaces/default/services";

/** What runs in every pod of these tests. */
function serve(request: IncomingMessage, response: ServerResponse): void {
  const { url = "", method, headers } = request;
  if (url.startsWith("/page")) {
    const page = Buffer.from(
      '<p title="é"><a class=x href="/about?a&amp;b">é</a><img src=logo.png><constructor name=x></p>',
      "latin1",
    );
    const isZipped = url.endsWith("zipped");
    response.writeHead(200, { "content-type": "text/html", ...(isZipped && { "content-encoding": "gzip" }) });
    response.end(isZipped ? gzipSync(page) : page);
  } else if (url === "/moved") {
    response.writeHead(302, { location: "/login" }).end();
  } else {
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ url, method, uri: headers["x-forwarded-uri"] }));
  }
}

let close: () => Promise<void> = async () => {};
test.before(async (t) => {
  const backend = createServer(serve).listen(0, "127.0.0.1");
  await once(backend, "listening");
  const { port } = backend.address() as AddressInfo;
  const asked: string[] = [];
  const started = await startTestServer({
    connect: async (host, wanted) => {
      asked.push(`${host}:${wanted}`);
      return connect(port, "127.0.0.1");
    },
  });
  const client = new ApiClient(started.server.url, started.ca, started.admin);
  t.context = { started, client, asked };
  for (const [name, ip] of [
    ["web", "10.1.0.5"],
    ["local", "169.254.1.1"],
    ["waiting", ""],
  ] as const) {
    const ports = [
      { containerPort: 8080, name: "http" },
      { containerPort: 9090, name: "metrics" },
    ];
    const container = { name: "main", image: "web", ports };
    const pod = { kind: "Pod", apiVersion: "v1", metadata: { name }, spec: { containers: [container] } };
    t.is((await client.post(PODS, pod)).status, 201);
    const status = ip === "" ? {} : { podIP: ip, podIPs: [{ ip }] };
    t.is((await client.patch(`${PODS}/${name}/status`, "merge", { status })).status, 200);
  }
  close = async () => {
    client.close();
    await started.close();
    backend.close();
  };
});
test.after.always(() => close());

async function ask({ client }: Context, path: string, method = "GET"): Promise<Json> {
  const { status, text, json } = await client.request(method, path);
  return status === 200 ? json : `${status} ${text}`;
}

test.serial("a request for a pod goes to the port that it names, or the first that there is", async (t) => {
  const { context } = t;
  context.asked.length = 0;
  t.deepEqual(await ask(context, `${PODS}/web/proxy/a%2Fb/c/?d=%20`), {
    url: "/a%2Fb/c/?d=%20",
    method: "GET",
    uri: `${PODS}/web/proxy/a%2Fb/c/`,
  });
  t.like(await ask(context, `${PODS}/web:9090/proxy/x`, "DELETE"), { url: "/x", method: "DELETE" });
  t.like(await ask(context, `${PODS}/http:web:metrics/proxy/`, "OPTIONS"), { url: "/", method: "OPTIONS" });
  t.deepEqual(context.asked, ["10.1.0.5:8080", "10.1.0.5:9090"]);
  const head = await context.client.request("HEAD", `${PODS}/web/proxy/`);
  t.like(head, { status: 200, text: "" });
});

test.serial("who asks for no path is sent to the root, so that relative links work", async (t) => {
  const { status, headers } = await t.context.client.get(`${PODS}/web/proxy?a=b`);
  t.is(status, 301);
  t.is(headers.location, `${PODS}/web/proxy/?a=b`);
});

test("links of pages and redirects lead back through the proxy", async (t) => {
  const { client } = t.context;
  const prefix = `${PODS}/web/proxy`;
  const expected = `<p title="é"><a class=x href="${prefix}/about?a&amp;b">é</a><img src=logo.png><constructor name=x></p>`;
  const page = await client.get(`${prefix}/page`);
  t.is(page.bytes.toString("latin1"), expected);
  const zipped = await client.get(`${prefix}/page?zipped`);
  t.is(zipped.headers["content-encoding"], undefined);
  t.is(zipped.bytes.toString("latin1"), expected);
  t.is((await client.get(`${prefix}/moved`)).headers.location, `${prefix}/login`);
  t.throws(() => gunzipSync(zipped.bytes));
});

test("a rewritten page is sent in large pieces, and none waits for the next", async (t) => {
  const body = new Readable({ read() {} });
  const response = { status: 200, headers: { "content-type": "text/html" }, body, isWhole: () => true };
  const page = await rewriteLinks(response, { prefix: "/p", hosts: [] });
  body.push('<a href="/a">b</a>'.repeat(100));
  const [first] = await once(page.body, "data");
  t.is(String(first), '<a href="/p/a">b</a>'.repeat(100));
});

test("a link is changed only where it leads to the server, and not through the proxy yet", (t) => {
  const source = { prefix: "/p", hosts: ["10.1.0.5:80", "api:6443"] };
  const links: Record<string, string> = {
    "/a?b#c": "/p/a?b#c",
    "http://10.1.0.5:80/a": "/p/a",
    "https://api:6443/p/a": "/p/a",
    "https://elsewhere/a": "https://elsewhere/a",
    "//elsewhere/a": "//elsewhere/a",
    "/p/a": "/p/a",
    "/p?a": "/p?a",
    "/pa": "/p/pa",
    "a/b": "a/b",
    "": "",
    "#top": "#top",
    "data:image/png;base64,/9j/": "data:image/png;base64,/9j/",
  };
  for (const [link, expected] of Object.entries(links)) t.is(proxiedLink(link, source), expected);
});

test("addresses of the machine and its link are not reached", async (t) => {
  const { client } = t.context;
  for (const name of ["local", "waiting"]) {
    const { status, json } = await client.get(`${PODS}/${name}/proxy/`);
    t.is(status, 400);
    t.is(json.message, "address not allowed");
  }
  t.is((await client.get(`${PODS}/ftp:web:1/proxy/`)).json.message, 'invalid pod request "ftp:web:1"');
});

test.serial("a request for a service goes to one of its pods that are ready", async (t) => {
  const { context } = t;
  const { client } = context;
  const ports = [{ name: "http", port: 80, targetPort: 8080 }];
  const service = { kind: "Service", apiVersion: "v1", metadata: { name: "web" }, spec: { ports } };
  t.is((await client.post(SERVICES, service)).status, 201);
  const path = `${SERVICES}/http:web:80/proxy/x`;
  t.regex(await ask(context, path), /^503 .*no endpoints available for service \\"web\\"/);
  const endpoint = (address: string, ready: boolean, name = "web") => ({
    addresses: [address],
    conditions: { ready },
    targetRef: { kind: "Pod", namespace: "default", name },
  });
  const slice = {
    kind: "EndpointSlice",
    apiVersion: "discovery.k8s.io/v1",
    metadata: { name: "web-1", labels: { "kubernetes.io/service-name": "web" } },
    addressType: "IPv4",
    ports: [{ name: "http", port: 8080, protocol: "TCP" }],
    // One that is not ready, and two that are no address of their pod.
    endpoints: [
      endpoint("10.1.0.6", false),
      endpoint("10.9.9.9", true),
      endpoint("10.1.0.5", true, "none"),
      endpoint("10.1.0.5", true),
    ],
  };
  const slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
  t.is((await client.post(slices, slice)).status, 201);
  context.asked.length = 0;
  t.like(await ask(context, path), { url: "/x" });
  t.like(await ask(context, `${SERVICES}/web:http/proxy/y`), { url: "/y" });
  t.true(context.asked.every((address) => address === "10.1.0.5:8080"));
  t.regex(await ask(context, `${SERVICES}/web:81/proxy/`), /^503 .*no service port 81 found/);
});

test("a missing service has no endpoints, unless its port is requested by number", async (t) => {
  for (const name of ["none", "none:http", "https:none:"]) {
    t.regex(await ask(t.context, `${SERVICES}/${name}/proxy/`), /^503 .*no endpoints available for service/);
  }
  t.regex(await ask(t.context, `${SERVICES}/none:80/proxy/`), /^404 /);
});
