/** The authorization matrix for what is no resource (`why`, `flow`, the live page), and the page's token. */
import { mkdtemp, rm } from "node:fs/promises";
import { connect } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { READ_ONLY_ROLE } from "@quorate/server/default-role";
import { loginLinkBy } from "@quorate/server/make-login-link";
import test from "ava";
import { type ControlPlane, startControlPlane } from "../src/index.ts";

// biome-ignore lint/suspicious/noExplicitAny: responses of every kind.
type Json = any;

const RBAC = "/apis/rbac.authorization.k8s.io/v1";
const ACCOUNTS = "/api/v1/namespaces/kube-system/serviceaccounts";
const FLOW = "/debug/api_priority_and_fairness";
const PAGE_PATHS = [
  "/debug/slow_requests",
  "/debug/client_activity",
  `${FLOW}/state`,
  "/ui/members",
  "/metrics",
];
const GUARDED = [
  ...PAGE_PATHS,
  `${FLOW}/dump_requests`,
  `${FLOW}/dump_queues`,
  `${FLOW}/dump_priority_levels`,
];

let plane: ControlPlane;
let folder: string;
let session: ReturnType<typeof connect>;

async function ask(token: string, method: string, path: string, body?: Json): Promise<[number, string]> {
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  const headers = {
    ":method": method,
    ":path": path,
    authorization: `Bearer ${token}`,
    "content-type": type,
  };
  // A 401 ends the connection.
  if (session.closed || session.destroyed) session = connect(plane.url, { ca: plane.authority });
  const stream = session.request(headers, { endStream: body === undefined });
  if (body !== undefined) stream.end(JSON.stringify(body));
  const status = await new Promise<number>((resolve, reject) => {
    stream.on("response", (head) => resolve(head[":status"]!)).on("error", reject);
  });
  return [status, await text(stream)];
}

/** The token of a new account with a binding of its own name. */
async function tokenOf(name: string, role: string): Promise<string> {
  const { client } = plane;
  await client.request("POST", ACCOUNTS, { metadata: { name } });
  await client.request("POST", `${RBAC}/clusterrolebindings`, {
    metadata: { name },
    roleRef: { kind: "ClusterRole", name: role },
    subjects: [{ kind: "ServiceAccount", name, namespace: "kube-system" }],
  });
  return ((await client.request("POST", `${ACCOUNTS}/${name}/token`, {})) as Json).status.token;
}

async function logIn(role: string): Promise<string> {
  const [, code] = (await loginLinkBy({ dataDir: folder }, role, 3_600_000)).split("#login=");
  return ((await plane.client.request("POST", "/ui/login", { code })) as Json).token;
}

test.before(async () => {
  plane = await startControlPlane();
  folder = await mkdtemp(join(tmpdir(), "quorate-page-"));
  await plane.writeKubeconfig(join(folder, "kubeconfig"));
  session = connect(plane.url, { ca: plane.authority });
});
test.after.always(async () => {
  session.destroy();
  await plane.stop();
  await rm(folder, { recursive: true });
});

test.serial("the page's default token reads what the page shows, and nothing that can write", async (t) => {
  const token = await logIn(READ_ONLY_ROLE);
  for (const path of [...PAGE_PATHS, "/api/v1/events", `${RBAC}/clusterroles/view?asOf=${plane.revision}`]) {
    t.is((await ask(token, "GET", path))[0], 200, path);
  }
  const allowed: string[] = [];
  const { paths } = (await plane.client.request("GET", "/")) as { paths: string[] };
  for (const root of paths.filter((path) => /^\/(api|apis\/[^/]+)\/v[^/]+$/.test(path))) {
    for (const { name, namespaced, verbs } of ((await plane.client.request("GET", root)) as Json).resources) {
      const [resource, subresource] = name.split("/");
      const collection = `${root}${namespaced ? "/namespaces/default" : ""}/${resource}`;
      const item = `${collection}/x${subresource ? `/${subresource}` : ""}`;
      const isReadable = (verbs.includes("list") && name !== "secrets") || name === "pods/log";
      for (const method of ["GET", "POST", "PUT", "PATCH", "DELETE"]) {
        const path = subresource || method !== "POST" ? item : collection;
        const isAllowed = (await ask(token, method, path))[0] !== 403;
        if (method === "GET" && isReadable) t.true(isAllowed, path);
        else if (isAllowed) allowed.push(`${method} ${name}`);
      }
    }
  }
  const ofEverybody = ["selfsubjectaccessreviews", "selfsubjectreviews", "selfsubjectrulesreviews"];
  t.deepEqual(
    allowed.sort(),
    ofEverybody.map((name) => `POST ${name}`),
  );
  t.is((await ask(token, "GET", "/api/v1/secrets"))[0], 403);
});

test.serial(
  "a link takes cluster-admin from the tokens of earlier releases; --role still gives it",
  async (t) => {
    const old = await tokenOf("quorate-ui-cluster-admin", "cluster-admin");
    const write = async (token: string) =>
      (await ask(token, "POST", `${ACCOUNTS}?dryRun=All`, { metadata: { name: "a" } }))[0];
    const uid = async () =>
      ((await plane.client.request("GET", `${ACCOUNTS}/quorate-ui-cluster-admin`)) as Json).metadata.uid;
    t.is(await write(old), 201);
    const oldUid = await uid();
    await logIn(READ_ONLY_ROLE);
    t.true([401, 403].includes(await write(old)));
    const asked = await logIn("cluster-admin");
    t.not(await uid(), oldUid);
    await logIn("cluster-admin");
    await logIn(READ_ONLY_ROLE);
    t.is(await write(asked), 201);
  },
);

test.serial("no spelling of a guarded path is served to who has rights all around it", async (t) => {
  const around = GUARDED.map((path) => `${path}/*`);
  const nonResourceURLs = [
    ...around,
    "//*",
    "/healthz*",
    "/apis/*",
    "/ui/page*",
    "/ui/login*",
    "/debug/x*",
    "/METRICS",
  ];
  const rules = [{ verbs: ["*"], nonResourceURLs }];
  await plane.client.request("POST", `${RBAC}/clusterroles`, { metadata: { name: "around" }, rules });
  const token = await tokenOf("around", "around");
  for (const path of GUARDED) {
    await t.notThrowsAsync(plane.client.request("GET", path));
    const fronts = [
      "",
      "/",
      "//a@b",
      "/healthz/..",
      "/ui/page.js/../..",
      "/ui/login%2F..%2F..",
      "/debug/x/../..",
      "/apis/..",
    ];
    const ends = ["", "/", "/.", "%2F", "/%2e", "/x/..", "?#", "/?#", "/%3F"];
    for (const url of [
      ...fronts.flatMap((front) => ends.map((end) => front + path + end)),
      path.toUpperCase(),
    ]) {
      const [status] = await ask(token, "GET", url);
      t.true(status === 403 || status === 404, `${url}: ${status}`);
    }
  }
});
