import "reflect-metadata";
import { once } from "node:events";
import { createServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { Duplex } from "node:stream";
import { X509CertificateGenerator } from "@peculiar/x509";
import { ConfiguredWebhooks, clientCounts, WebhookClient } from "@quorate/webhook";
import test from "ava";
import { issueCa, issueCertificate } from "./support/certificates.ts";

test("webhooks behind services are asked through the cluster's proxy", async (t) => {
  const authority = await issueCa("hooks");
  const { cert, key } = await issueCertificate(authority, "CN=hook", "hook.ns.svc");
  const server = createServer({ cert, key }, (_request, response) => response.end("{}"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const dialled: string[] = [];
  const webhooks = new ConfiguredWebhooks(
    { find: async () => undefined },
    {
      findEndpoint: async () => ({ host: "127.0.0.1", port: 1 }),
      connect: async (host, port) => {
        if (dialled.push(`${host}:${port}`) === 1) throw new Error("no agent available");
        // What a proxy gives need not be a socket.
        const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
        return Duplex.from({ readable: socket, writable: socket });
      },
    },
  );
  t.teardown(() => {
    webhooks.close();
    server.close();
  });
  const client = await webhooks.clientOf({
    service: { namespace: "ns", name: "hook" },
    caBundle: btoa(authority.cert),
  });
  await t.throwsAsync(client.post("{}", 30_000), { message: /no agent available/ });
  t.deepEqual(await client.post("{}", 30_000), {});
  const dials = dialled.length;
  t.deepEqual(await client.post("{}", 30_000), {});
  t.deepEqual([dialled.length, dialled.at(-1)], [dials, "127.0.0.1:1"]);
});

test("each call chooses an endpoint anew, though connections are kept", async (t) => {
  const ca = await issueCa("hooks");
  const pair = await issueCertificate(ca, "CN=hook", "hook.ns.svc");
  const servers = ["1", "2"].map((body) => createServer(pair, (_request, response) => response.end(body)));
  for (const server of servers) await once(server.listen(0, "127.0.0.1"), "listening");
  let calls = 0;
  let connections = 0;
  for (const server of servers) server.on("connection", () => connections++);
  const findEndpoint = async () => ({
    host: "127.0.0.1",
    port: (servers[calls++ % 2]!.address() as AddressInfo).port,
  });
  const webhooks = new ConfiguredWebhooks({ find: async () => undefined }, { findEndpoint });
  t.teardown(() => {
    webhooks.close();
    for (const server of servers) server.close();
  });
  const config = { service: { namespace: "ns", name: "hook", port: 8443 }, caBundle: btoa(ca.cert) };
  const responses = [];
  for (let i = 0; i < 4; i++) responses.push(await (await webhooks.clientOf(config)).post("{}", 30_000));
  t.deepEqual([responses, connections], [[1, 2, 1, 2], 2]);
  const counted = clientCounts().requests.filter(({ host }) => host === "hook.ns.svc:8443");
  t.deepEqual(counted, [{ code: "200", method: "POST", host: "hook.ns.svc:8443", count: 4 }]);
});

test("calls that fail for a certificate with SHA-1 or without a SAN are counted", async (t) => {
  const ca = await issueCa("hooks");
  const { keys, key } = await issueCertificate(ca, "CN=hook");
  for (const hash of ["SHA-1", "SHA-256"]) {
    const certificate = await X509CertificateGenerator.create({
      ...{ subject: "CN=hook.ns.svc", issuer: "CN=hooks", publicKey: keys.publicKey },
      ...{ signingKey: ca.keys.privateKey, signingAlgorithm: { name: "ECDSA", hash } },
    });
    const server = createServer({ cert: certificate.toString("pem"), key, ciphers: "DEFAULT:@SECLEVEL=0" });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const client = new WebhookClient({ url, ca: ca.cert, serverName: "hook.ns.svc" });
    await t.throwsAsync(client.post("{}", 30_000));
    client.close();
    server.close();
  }
  t.like(clientCounts(), { insecureSha1: 1, missingSan: 1 });
});
