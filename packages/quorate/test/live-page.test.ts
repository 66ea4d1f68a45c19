import { mkdtemp, rm } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ApiClient } from "@quorate/client/api-client";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import { makeLoginLink } from "@quorate/server/make-login-link";
import test from "ava";
import { startControlPlane } from "../src/index.ts";

interface Answer {
  readonly status: number;
  readonly headers: Record<string, unknown>;
  readonly text: string;
}

test("the page is open to all, the cluster to whoever has the link first", async (t) => {
  await using plane = await startControlPlane();
  const folder = await mkdtemp(join(tmpdir(), "quorate-page-"));
  t.teardown(() => rm(folder, { recursive: true }));
  await plane.writeKubeconfig(join(folder, "kubeconfig"));
  const ask = (method: string, path: string, body?: string, token?: string) =>
    new Promise<Answer>((resolve, reject) => {
      const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
      const call = request(new URL(path, plane.url), { method, headers, ca: plane.authority, agent: false });
      call.on("error", reject);
      call.on("response", async (response) => {
        const chunks: Buffer[] = [];
        for await (const chunk of response) chunks.push(chunk as Buffer);
        const text = Buffer.concat(chunks).toString();
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
      });
      call.end(body);
    });
  const page = await ask("GET", "/ui");
  t.is(page.status, 200);
  t.regex(String(page.headers["content-security-policy"]), /default-src 'none'; script-src 'self'/);
  t.is((await ask("GET", "/ui/page.js")).headers["content-type"], "text/javascript; charset=utf-8");
  t.is((await ask("GET", "/ui/members")).status, 403);
  t.is((await ask("GET", "/ui/package.json")).status, 403);
  const client = new ApiClient(await readKubeconfig("--kubeconfig", join(folder, "kubeconfig")));
  t.teardown(() => client.close());
  const options = { server: plane.url, role: "view", lastsSeconds: 3600 };
  const link = await makeLoginLink(client, options, new AbortController().signal);
  const [, code = ""] = link.split("#login=");
  const logIn = (given: unknown) => ask("POST", "/ui/login", JSON.stringify({ code: given }));
  const wrong = `${code.slice(0, -1)}${code.endsWith("A") ? "B" : "A"}`;
  for (const given of [wrong, "", 7, null, `${code}x`]) t.is((await logIn(given)).status, 401);
  const answers = await Promise.all([logIn(code), logIn(code), logIn(code)]);
  t.deepEqual(answers.map(({ status }) => status).sort(), [200, 401, 401]);
  const { token } = JSON.parse(answers.find(({ status }) => status === 200)!.text) as { token: string };
  t.is((await ask("GET", "/api/v1/pods", undefined, token)).status, 200);
  t.is((await ask("GET", "/api/v1/secrets", undefined, token)).status, 403, "the role says what it may see");
});

test("who writes and who watches is told to those who may know, once somebody looks", async (t) => {
  await using plane = await startControlPlane({ users: { jane: { clusterRole: "edit" } } });
  const { client } = plane.users["jane"]!;
  const look = async (by = plane.client) =>
    JSON.parse(`${await by.request("GET", "/debug/client_activity")}`);
  const create = (name: string) => client.create({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
  await create("unseen");
  t.deepEqual(await look(), []);
  await create("a");
  await t.throwsAsync(create("a"));
  const watch = client.watch("v1", "ConfigMap");
  await watch.next();
  t.deepEqual(await look(), [
    { user: "jane", program: "jane", resource: "configmaps", writes: 1, watches: 1 },
  ]);
  await watch.return();
  await plane.until(async () => (await look())[0].watches === 0);
  await t.throwsAsync(look(client), { code: 403 });
});
