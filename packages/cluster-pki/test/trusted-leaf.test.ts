import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { WebhookClient } from "@quorate/webhook";
import test from "ava";
import { issueCa, issueCertificate } from "../src/ca.ts";

test("a caBundle may be the server's own certificate, as test environments write it", async (t) => {
  const authority = await issueCa("nobody knows");
  const options = { commonName: "hook", hosts: ["127.0.0.1"], usages: ["serverAuth"] } as const;
  const [own, other] = await Promise.all([1, 2].map(() => issueCertificate(authority, options)));
  const server = createServer({ cert: own!.certificate, key: own!.key }, (_request, response) => {
    response.end("{}");
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const ask = async (ca: string) => {
    const client = new WebhookClient({ url, ca });
    t.teardown(() => client.close());
    return (await client.exchange("{}", { timeoutMs: 10_000 })).status;
  };
  t.is(await ask(own!.certificate), 200);
  await t.throwsAsync(() => ask(other!.certificate), { message: /unknown authority/ });
});
