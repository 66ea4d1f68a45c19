/** Pods and kubelets get the options that admission has allowed; and whom nodes/proxy may reach. */
import { once } from "node:events";
import { createServer } from "node:http";
import { request as httpsRequest } from "node:https";
import { type AddressInfo, connect } from "node:net";
import type { Admission } from "@quorate/admission";
import test from "ava";
import { mayReach, resolveHost } from "../src/proxy/global-address.ts";
import { DEFAULT_KUBELET_SETTINGS } from "../src/tunnel/kubelet-settings.ts";
import { ApiClient, type Json } from "./support/api-client.ts";
import { PODS, pod } from "./support/objects.ts";
import { startTestServer, type TestServer } from "./support/test-server.ts";

const admitted: Json[] = [];
const reached: string[] = [];
const admission: Admission = {
  mutates: ({ operation }) => operation === "CONNECT",
  validates: ({ operation }) => operation === "CONNECT",
  mutate: ({ object }: Json) => {
    if (object.command?.[0] === "sh") object.command = ["logged-sh"];
    if (object.path === "/old") object.path = "/new place";
  },
  validate: ({ object }) => void admitted.push(object),
};
/** Both the kubelet and the pod. */
const backend = createServer(({ url = "", headers }, response) => {
  reached.push(url);
  response.writeHead(headers.upgrade ? 400 : 200).end();
});
let started: TestServer;
let admin: ApiClient;
let port: number;

function setAddress(address: string) {
  const status = {
    addresses: [{ type: "Hostname", address }],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
  };
  return admin.patch("/api/v1/nodes/n/status", "merge", { status });
}

async function upgrade(path: string): Promise<void> {
  const headers = { connection: "Upgrade", upgrade: "SPDY/3.1" };
  const options = { method: "POST", path, headers, ca: started.ca, ...started.admin };
  const [response] = await once(httpsRequest(started.server.url, options).end(), "response");
  response.destroy();
}

test.before(async () => {
  await once(backend.listen(0, "127.0.0.1"), "listening");
  ({ port } = backend.address() as AddressInfo);
  const kubelets = { ...DEFAULT_KUBELET_SETTINGS, isPlain: true };
  started = await startTestServer({ admission, kubelets, connect: async () => connect(port, "127.0.0.1") });
  admin = new ApiClient(started.server.url, started.ca, started.admin);
  await admin.post("/api/v1/nodes", { metadata: { name: "n" } });
  await setAddress("127.0.0.1");
  await admin.post(PODS, { ...pod("p"), spec: { ...pod("p").spec, nodeName: "n" } });
  await admin.patch(`${PODS}/p/status`, "merge", {
    status: { podIP: "10.1.0.5", podIPs: [{ ip: "10.1.0.5" }] },
  });
});
test.after.always(async () => {
  admin.close();
  await started.close();
  backend.close();
});

test.serial("admission sees every port of a portforward", async (t) => {
  await upgrade(`${PODS}/p/portforward?ports=80,81&ports=82`);
  t.deepEqual(admitted.at(-1).ports, [80, 81, 82]);
  t.is(reached.at(-1), "/portForward/default/p?port=80%2C81%2C82");
});

test.serial("the command that runs is the one that mutating admission has made", async (t) => {
  await upgrade(`${PODS}/p/exec?command=sh&stdout=1`);
  t.deepEqual(admitted.at(-1).command, ["logged-sh"]);
  t.is(reached.at(-1), "/exec/default/p/main?command=logged-sh&output=1");
});

test.serial("a pod gets the path that admission has seen", async (t) => {
  for (const [sent, seen, forwarded] of [
    ["/proxy/a/../../b", "/b", "/b"],
    ["/proxy/public/%2e%2E%2fsecret%20x/", "/secret x/", "/secret%20x/"],
    ["/proxy//a//./b", "/a/b", "/a/b"],
    ["/proxy/caf%E9", "/caf\ufffd", "/caf%E9"],
    ["%2Fproxy%2Fa%2Fb", "/a/b", "/a%2Fb"],
    ["/proxy/a\\..\\b#c", "/a\\..\\b#c", "/a%5C..%5Cb%23c"],
    ["/proxy/a?path=/b", "/a", "/a?path=/b"],
    ["/proxy/old", "/new place", "/new%20place"],
  ]) {
    t.is((await admin.get(`${PODS}/p${sent}`)).status, 200, sent);
    t.deepEqual([admitted.at(-1).path, reached.at(-1)], [seen, forwarded]);
  }
});

test.serial("nodes/proxy does not reach loopback, on the kubelet's port either", async (t) => {
  reached.length = 0;
  for (const address of ["127.0.0.1", "localhost", "::ffff:127.0.0.1"]) {
    t.is((await setAddress(address)).status, 200);
    for (const name of ["n", `n:${port}`, `https:n:${port}`]) {
      const { json } = await admin.get(`/api/v1/nodes/${name}/proxy/`);
      t.like(json, { code: 400, message: "address not allowed" }, `${address} ${name}`);
    }
  }
  t.deepEqual(reached, []);
  t.false(mayReach("::1%lo", {}));
  await t.throwsAsync(resolveHost(""), { message: "no addresses for hostname" });
});
