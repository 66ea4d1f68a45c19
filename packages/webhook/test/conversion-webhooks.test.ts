import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { JsonObject, KubernetesObject } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import { ConfiguredWebhooks } from "../src/client-config.ts";
import { convertByWebhook } from "../src/conversion-webhooks.ts";

interface Review {
  readonly request: {
    readonly uid: string;
    readonly desiredAPIVersion: string;
    readonly objects: JsonObject[];
  };
}

/** A webhook that answers what `answer` makes of the response that would be right. */
async function webhook(
  t: ExecutionContext,
  answer: (response: JsonObject, review: Review) => JsonObject = (response) => response,
): Promise<JsonObject> {
  const server = createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const review = JSON.parse(Buffer.concat(chunks).toString()) as Review;
    const { uid, desiredAPIVersion, objects } = review.request;
    const convertedObjects = objects.map((object) => ({ ...object, apiVersion: desiredAPIVersion }));
    const right = { uid, result: { status: "Success" }, convertedObjects };
    const { kind, apiVersion } = review as unknown as JsonObject;
    response.end(JSON.stringify({ kind, apiVersion, response: answer(right, review) }));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/convert`;
  return { clientConfig: { url }, conversionReviewVersions: ["v2", "v1"] };
}

const widget = (name: string): KubernetesObject => ({
  kind: "Widget",
  apiVersion: "example.com/v1",
  metadata: { name, namespace: "ns", uid: "1", resourceVersion: "7", labels: { a: "b" } },
});

function convert(hook: JsonObject, ...names: string[]): Promise<readonly KubernetesObject[]> {
  const webhooks = new ConfiguredWebhooks({ find: async () => undefined });
  const request = { resource: "widgets.example.com", apiVersion: "example.com/v2", webhook: hook };
  return convertByWebhook(webhooks, { ...request, objects: names.map(widget) });
}

test("objects come back in order, with the labels of the webhook and metadata of their own", async (t) => {
  const hook = await webhook(t, (response) => ({
    ...response,
    convertedObjects: (response.convertedObjects as JsonObject[]).map((object) => ({
      ...object,
      metadata: {
        ...(object.metadata as JsonObject),
        labels: { c: "d" },
        annotations: {},
        resourceVersion: "99",
      },
    })),
  }));
  const [a, b] = await convert(hook, "a", "b");
  t.is(a!.apiVersion, "example.com/v2");
  t.deepEqual(b!.metadata, { ...widget("b").metadata, labels: { c: "d" } });
});

test("what a webhook does wrong is said in the response to the client", async (t) => {
  const about = "conversion webhook for example.com/v1, Kind=Widget";
  const cases: [(response: JsonObject) => JsonObject, string][] = [
    [(response) => ({ ...response, uid: "x" }), 'got "x"'],
    [(response) => ({ ...response, result: { status: "Failure", message: "no way" } }), "failed: no way"],
    [(response) => ({ ...response, convertedObjects: [] }), "returned 0 objects, expected 1"],
    [
      (response) => ({ ...response, convertedObjects: [widget("a") as unknown as JsonObject] }),
      "invalid groupVersion (expected example.com/v2, received example.com/v1)",
    ],
    [
      (response) => ({
        ...response,
        convertedObjects: [{ ...widget("other"), apiVersion: "example.com/v2" } as unknown as JsonObject],
      }),
      "must have the same name: a != other",
    ],
  ];
  for (const [answer, text] of cases) {
    const error = await t.throwsAsync(convert(await webhook(t, answer), "a"));
    t.true(error!.message.startsWith(about), error!.message);
    t.true(error!.message.includes(text), error!.message);
  }
});

test("the call has a timeout in its query, and an error status has client-go's message", async (t) => {
  const server = createServer((request, response) => response.writeHead(500).end(request.url));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  const clientConfig = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/a` };
  await t.throwsAsync(convert({ clientConfig, conversionReviewVersions: ["v1"] }, "a"), {
    message: /failed: an error on the server \("\/a\?timeout=30s"\) has prevented/,
  });
});

test("a service that is not there is named", async (t) => {
  const clientConfig = { service: { namespace: "system", name: "hooks" } };
  const error = await t.throwsAsync(convert({ clientConfig, conversionReviewVersions: ["v1"] }, "a"));
  t.regex(error!.message, /hooks.system.svc:443.*service "hooks" not found/);
});

test("a service can be reached at its endpoints, and keeps its name", async (t) => {
  let port = 8443;
  const webhooks = new ConfiguredWebhooks(
    { find: async () => undefined },
    {
      findEndpoint: async (service) => {
        if (service.name !== "hooks") throw new Error("no endpoints available");
        return { host: "fd00::1", port };
      },
    },
  );
  const clientConfig = { service: { namespace: "system", name: "hooks", path: "a" } };
  const client = await webhooks.clientOf(clientConfig);
  t.deepEqual([client.origin, client.path], ["https://hooks.system.svc:443", "/a"]);
  t.is(await webhooks.clientOf(clientConfig), client);
  port++;
  t.not(await webhooks.clientOf(clientConfig), client);
  const other = { service: { namespace: "system", name: "other" } };
  await t.throwsAsync(webhooks.clientOf(other, "?timeout=1s"), {
    message: 'Post "https://other.system.svc:443/?timeout=1s": no endpoints available',
  });
});

test("a call in flight survives the eviction of its server's connections", async (t) => {
  const { clientConfig } = await webhook(t);
  const webhooks = new ConfiguredWebhooks({ find: async () => undefined });
  t.teardown(() => webhooks.close());
  const client = await webhooks.clientOf(clientConfig);
  const call = client.post('{"request":{"objects":[]}}', 10_000);
  // Never dialled.
  for (let port = 1; port <= 256; port++) void webhooks.clientOf({ url: `http://127.0.0.1:${port}/` });
  await t.notThrowsAsync(call);
  t.is(client.connections, 0);
  t.not(await webhooks.clientOf(clientConfig), client);
});
