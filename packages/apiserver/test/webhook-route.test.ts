import { once } from "node:events";
import { createServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { Duplex } from "node:stream";
import { ConfiguredWebhooks } from "@quorate/webhook";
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
