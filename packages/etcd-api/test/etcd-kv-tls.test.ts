/** The client over TLS: whom it trusts, what it shows, and by which name it checks a server. */
import { readFileSync } from "node:fs";
import test, { type ExecutionContext } from "ava";
import { type ClientTls, type EtcdTls, openEtcdKv, startEtcdApi } from "../src/index.ts";
import { localBackend } from "./local-backend.ts";

const read = (name: string): Buffer => readFileSync(new URL(`fixtures/${name}`, import.meta.url));
const ca = read("ca.pem");
const client: EtcdTls = { ca, cert: read("client.pem"), key: read("client.key") };

async function serve(
  t: ExecutionContext,
  name: string,
  more: Partial<ClientTls> = {},
  rejected?: (remote: string, error: Error) => void,
) {
  const backend = await localBackend();
  const tls = { cert: read(`${name}.pem`), key: read(`${name}.key`), ...more };
  const api = await startEtcdApi({ backend, listenUrls: ["https://127.0.0.1:0"], tls, rejected });
  t.teardown(async () => {
    await api.close(0);
    await backend.kv.close();
  });
  return api.urls[0]!;
}

function open(t: ExecutionContext, url: string, tls: EtcdTls | (() => EtcdTls)) {
  const kv = openEtcdKv({ endpoints: [url], tls });
  t.teardown(() => kv.close());
  return kv;
}

const writes = { key: Buffer.from("a"), value: Buffer.from("1") };
/** Long enough for a first attempt on a busy machine. */
const REFUSED = { timeoutMs: 3_000 };

test("a server is checked by its address and by its name", async (t) => {
  const url = await serve(t, "server");
  t.is((await open(t, url, { ca }).put(writes)).header.revision, 2);
  t.is((await open(t, url.replace("127.0.0.1", "localhost"), { ca }).put(writes)).header.revision, 3);
});

test("a certificate for another address is rejected", async (t) => {
  const url = await serve(t, "elsewhere");
  await t.throwsAsync(open(t, url, { ca }).put(writes, REFUSED), { message: /127\.0\.0\.1/ });
});

test("a server that nobody trusted has signed for is rejected", async (t) => {
  const url = await serve(t, "server");
  const kv = open(t, url, { ca: read("stranger-ca.pem") });
  await t.throwsAsync(kv.put(writes, REFUSED), { message: /certificate/ });
});

test("a server that asks for certificates gets ours, and rejects who shows none", async (t) => {
  const url = await serve(t, "server", { clientCa: ca, requireClientCertificate: true });
  t.is((await open(t, url, client).put(writes)).header.revision, 2);
  await t.throwsAsync(open(t, url, { ca }).put(writes, REFUSED), { code: "UNAVAILABLE" });
});

for (const [why, more, reason] of [
  ["is of another CA", { clientCa: read("stranger-ca.pem") }, /failed to verify certificate: [A-Z_]+$/],
  ["names another host", { clientCa: ca, allowedHostnames: ["other"] }, /names no allowed host/],
] as const) {
  test(`a server reports a client whose certificate ${why}`, async (t) => {
    let report!: (line: string) => void;
    const reported = new Promise<string>((resolve) => {
      report = resolve;
    });
    const tls = { ...more, requireClientCertificate: true };
    const url = await serve(t, "server", tls, (remote, error) => report(`${remote} ${error.message}`));
    void open(t, url, client)
      .put(writes)
      .catch(() => undefined);
    t.regex(await reported, /^127\.0\.0\.1:\d+ /);
    t.regex(await reported, reason);
  });
}

test("renewed certificates are used at the next attempt", async (t) => {
  const url = await serve(t, "server", { clientCa: ca, requireClientCertificate: true });
  let isRenewed = false;
  const kv = open(t, url, () => (isRenewed ? client : { ca }));
  await t.throwsAsync(kv.put(writes, REFUSED), { code: "UNAVAILABLE" });
  isRenewed = true;
  t.is((await kv.put(writes)).header.revision, 2);
});

test("both ends believe an intermediate CA without its root", async (t) => {
  const ca = read("intermediate.pem");
  const url = await serve(t, "below-intermediate", { clientCa: ca, requireClientCertificate: true });
  const below = { ca, cert: read("below-intermediate.pem"), key: read("below-intermediate.key") };
  t.is((await open(t, url, below).put(writes)).header.revision, 2);
  await t.throwsAsync(open(t, url, { ...client, ca }).put(writes, REFUSED), { code: "UNAVAILABLE" });
});
