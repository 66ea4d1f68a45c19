/** Every part of a webhook's kubeconfig has its effect, or stops the start. */
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer as createProxy } from "node:http";
import { createServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { TLSSocket } from "node:tls";
import { ApiClient } from "@quorate/client";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import { issueCa, issueCertificate } from "@quorate/cluster-pki/ca";
import { WebhookClient } from "@quorate/webhook";
import test, { type ExecutionContext } from "ava";

const ca = await issueCa("ca");
const clientPair = (commonName: string) =>
  issueCertificate(ca, { commonName, hosts: [], usages: ["clientAuth"] });

async function listen(t: ExecutionContext, server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** A webhook that responds with what it was shown, and with 401 to the token `old`. */
async function start(t: ExecutionContext, hosts = ["localhost"]) {
  const { certificate: cert, key } = await issueCertificate(ca, {
    commonName: "localhost",
    hosts,
    usages: ["serverAuth"],
  });
  const tls = { cert, key, requestCert: true, rejectUnauthorized: false };
  const server = createServer(tls, ({ headers, socket }, response) => {
    response.statusCode = headers.authorization === "Bearer old" ? 401 : 200;
    response.end(
      JSON.stringify({ ...headers, name: (socket as TLSSocket).getPeerCertificate().subject?.CN }),
    );
  });
  const port = await listen(t, server);
  const folder = await mkdtemp(join(tmpdir(), "quorate-kubeconfig-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const write = (name: string, text: string) => writeFile(join(folder, name), text);
  const read = async (user: object, more: object = {}) => {
    const cluster = {
      server: `https://localhost:${port}`,
      "certificate-authority-data": btoa(ca.certificate),
      ...more,
    };
    const contexts = [{ context: { user: "u" } }];
    await write(
      "config",
      JSON.stringify({ clusters: [{ cluster }], users: [{ name: "u", user }], contexts }),
    );
    return readKubeconfig("--flag", join(folder, "config"));
  };
  const open = async (user: object, more?: object) => {
    const client = new WebhookClient(await read(user, more));
    t.teardown(() => client.close());
    return () => client.post("{}", 30_000);
  };
  return { port, write, read, open };
}

test("a renewed token and certificate are read from their files after a 401", async (t) => {
  const { write, open } = await start(t);
  const renew = async (name: string) => {
    const { certificate, key } = await clientPair(name);
    await Promise.all([write("token", `${name}\r\n`), write("crt", certificate), write("key", key)]);
  };
  await renew("old");
  const post = await open({ tokenFile: "token", "client-certificate": "crt", "client-key": "key" });
  await t.throwsAsync(post(), { message: /401/ });
  await renew("new");
  let shown: unknown;
  while (!shown) shown = await post().catch(() => setTimeout(50));
  t.like(shown, { authorization: "Bearer new", name: "new" });
});

test("an exec plugin gives the token, and runs again only when that has expired", async (t) => {
  const { port, open } = await start(t);
  const script = `const { apiVersion, kind, spec } = JSON.parse(process.env.KUBERNETES_EXEC_INFO);
    const status = { token: spec.cluster.server + " " + process.pid, expirationTimestamp: process.env.UNTIL };
    console.log(JSON.stringify({ apiVersion, kind, status }));`;
  const apiVersion = "client.authentication.k8s.io/v1";
  const exec = { apiVersion, command: process.execPath, args: ["-e", script], provideClusterInfo: true };
  const until = (value: string) => open({ exec: { ...exec, env: [{ name: "UNTIL", value }] } });
  const [lasting, expired] = [await until("2999-01-01T00:00:00Z"), await until("2000-01-01T00:00:00Z")];
  const [first, second] = await Promise.all([lasting(), lasting()]);
  t.regex(JSON.stringify(first), new RegExp(`Bearer https://localhost:${port} \\d+`));
  t.deepEqual([second, await lasting()], [first, first]);
  t.notDeepEqual(await expired(), await expired());
  const absent = await open({ exec: { apiVersion, command: "./absent", installHint: "install it" } });
  await t.throwsAsync(absent(), { message: /absent: executable not found. install it/ });
});

test("proxy-url and impersonation are used", async (t) => {
  const { port, open } = await start(t);
  const tunnels: unknown[] = [];
  const proxy = createProxy().on("connect", ({ url, headers }, socket) => {
    tunnels.push([url, headers["proxy-authorization"]]);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    socket.on("error", () => {});
    socket.pipe(connect(port, "127.0.0.1").on("error", () => {})).pipe(socket);
  });
  const post = await open(
    { as: "jane", "as-groups": ["a", "b"] },
    { "proxy-url": `http://u:p@127.0.0.1:${await listen(t, proxy)}` },
  );
  t.like(await post(), { "impersonate-user": "jane", "impersonate-group": "a, b" });
  t.deepEqual(tunnels[0], [`localhost:${port}`, `Basic ${btoa("u:p")}`]);
});

test("what is not supported stops the start", async (t) => {
  const { open } = await start(t);
  await t.throwsAsync(open({ "auth-provider": { name: "oidc" } }), {
    code: "BAD_FLAGS",
    message: /auth-provider/,
  });
  await t.throwsAsync(open({}, { "proxy-url": "socks5://a" }), { code: "BAD_FLAGS", message: /not socks5/ });
  await t.throwsAsync(open({ exec: { command: "a" } }), { code: "BAD_FLAGS", message: /exec.apiVersion/ });
});

test("a server certificate with a common name and no SAN is not trusted", async (t) => {
  for (const hosts of [[], ["127.0.0.1"]]) {
    await t.throwsAsync((await (await start(t, hosts)).open({}))(), {
      message: /failed to verify certificate/,
    });
  }
});

test("the API client uses exec plugins, token files, proxy-url and impersonation", async (t) => {
  const { port, write, read } = await start(t);
  const tunnels: string[] = [];
  const proxy = createProxy().on("connect", ({ url }, socket) => {
    tunnels.push(url!);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    socket
      .on("error", () => {})
      .pipe(connect(port, "127.0.0.1").on("error", () => {}))
      .pipe(socket);
  });
  const get = async (user: object, cluster?: object) => {
    const client = new ApiClient(await read(user, cluster));
    return client.get("/").finally(() => client.close());
  };
  await write("token", "from-file\r\n");
  const user = { tokenFile: "token", as: "jane", "as-groups": ["a", "b"] };
  t.like(await get(user, { "proxy-url": `http://127.0.0.1:${await listen(t, proxy)}` }), {
    authorization: "Bearer from-file",
    "impersonate-user": "jane",
    "impersonate-group": "a, b",
  });
  t.deepEqual(tunnels, [`localhost:${port}`]);
  const apiVersion = "client.authentication.k8s.io/v1";
  const output = JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token: "from-plugin" } });
  const exec = { apiVersion, command: "echo", args: [output] };
  t.like(await get({ exec }), { authorization: "Bearer from-plugin" });
  const broken = get({ exec: { apiVersion, command: "false" } });
  await t.throwsAsync(broken, { code: "API_UNREACHABLE", message: /exec plugin false/ });
});
