import { once } from "node:events";
import { type ConnectionOptions, connect } from "node:tls";
import test, { type ExecutionContext } from "ava";
import type { ApiServerOptions } from "../src/index.ts";
import { ApiClient } from "./support/api-client.ts";
import { issueCa, issueCertificate } from "./support/certificates.ts";
import { CONFIG_MAPS } from "./support/objects.ts";
import { startTestServer, type TestServer } from "./support/test-server.ts";

const ALPNProtocols = ["h2", "http/1.1"];

async function serve(t: ExecutionContext, options: Partial<ApiServerOptions>): Promise<TestServer> {
  const started = await startTestServer(options);
  t.teardown(() => started.close());
  return started;
}

/** What a handshake comes to; rejects with why it can't be. */
async function shake({ server }: TestServer, options: ConnectionOptions) {
  const socket = connect({ host: "127.0.0.1", port: server.port, rejectUnauthorized: false, ...options });
  try {
    await once(socket, "secureConnect");
    const name = socket.getPeerCertificate().subject.CN;
    return { name, cipher: socket.getCipher().name, protocol: socket.alpnProtocol };
  } finally {
    socket.destroy();
  }
}

test("versions, suites and protocols of a connection are those that were chosen", async (t) => {
  const modern = await serve(t, { rules: { minVersion: "TLSv1.3", isHttp1Only: true } });
  await t.throwsAsync(shake(modern, { maxVersion: "TLSv1.2" }));
  t.is((await shake(modern, { ALPNProtocols })).protocol, "http/1.1");
  const ciphers = "ECDHE-ECDSA-AES256-GCM-SHA384";
  const choosy = await serve(t, { rules: { ciphers, curves: "P-256" } });
  await t.throwsAsync(shake(choosy, { ecdhCurve: "X25519" }));
  await t.throwsAsync(shake(choosy, { maxVersion: "TLSv1.2", ciphers: "ECDHE-ECDSA-AES128-GCM-SHA256" }));
  t.is((await shake(choosy, { maxVersion: "TLSv1.2" })).cipher, ciphers);
});

test("old versions are served where somebody asks for them", async (t) => {
  const ciphers = "DEFAULT:@SECLEVEL=0";
  const old = { ciphers, minVersion: "TLSv1", maxVersion: "TLSv1" } as const;
  await t.throwsAsync(shake(await serve(t, {}), old));
  t.is((await shake(await serve(t, { rules: { minVersion: "TLSv1", ciphers } }), old)).name, "quorate-test");
});

test("a client gets the certificate of the name that it asks for, also once it is renewed", async (t) => {
  const authority = await issueCa("other-ca");
  const [wide, one, renewed] = await Promise.all(
    ["CN=wide", "CN=one", "CN=renewed"].map((subject) => issueCertificate(authority, subject)),
  );
  const { cert, key } = await issueCertificate(authority, "CN=own");
  const named = [
    { ...wide!, names: ["*.example.com", "a.example.com"], isExplicit: false },
    { ...one!, names: ["a.example.com"], isExplicit: true },
  ];
  const tls = { cert, key, clientCa: authority.cert, named };
  const started = await serve(t, { tls });
  const shown = async (servername: string) => (await shake(started, { servername })).name;
  t.is(await shown("A.example.com"), "one");
  t.is(await shown("b.example.com"), "wide");
  t.is(await shown("c.b.example.com"), "own");
  started.server.renewTls({ ...tls, named: [{ ...renewed!, names: ["b.example.com"], isExplicit: true }] });
  t.is(await shown("b.example.com"), "renewed");
  t.is(await shown("a.example.com"), "own");
});

test("pages of allowed origins may ask, those of others are told nothing", async (t) => {
  const started = await serve(t, {
    rules: { corsOrigins: ["//example\\.com(:|$)"], transportSecurity: "max-age=1" },
  });
  const [admin, nobody] = [started.admin, undefined].map(
    (identity) => new ApiClient(started.server.url, started.ca, identity),
  );
  t.teardown(() => {
    admin!.close();
    nobody!.close();
  });
  const origin = "https://example.com:8443";
  const asked = await nobody!.request("OPTIONS", CONFIG_MAPS, undefined, { origin });
  t.is(asked.status, 204);
  t.is(asked.headers["access-control-allow-origin"], origin);
  t.regex(String(asked.headers["access-control-allow-methods"]), /PATCH/);
  const read = await admin!.get(CONFIG_MAPS, { origin });
  t.is(read.status, 200);
  t.is(read.headers["strict-transport-security"], "max-age=1");
  t.is(read.headers["access-control-allow-credentials"], "true");
  const other = await admin!.get(CONFIG_MAPS, { origin: "https://example.com.evil.org" });
  t.false("access-control-allow-origin" in other.headers);
});
