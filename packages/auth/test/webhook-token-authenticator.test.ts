import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { type Log, ManualClock } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import type { TokenVerdict } from "../src/authentication/token-authenticator.ts";
import { TokenCache } from "../src/authentication/token-cache.ts";
import { WebhookTokenAuthenticator } from "../src/authentication/webhook-token-authenticator.ts";

const AUDIENCES = { wanted: [], own: [] };

async function webhookOf(t: ExecutionContext, clock: ManualClock, respond: RequestListener) {
  const server = createServer(respond).listen(0, "127.0.0.1");
  await once(server, "listening");
  const endpoint = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
  const webhook = new WebhookTokenAuthenticator({ endpoint, version: "v1", cacheMs: 0 }, clock, () => {});
  t.teardown(() => {
    webhook.close();
    server.close();
  });
  return webhook;
}

test("the tries for a token end after 30 s together", async (t) => {
  const clock = new ManualClock();
  const webhook = await webhookOf(t, clock, (_request, response) => {
    clock.advance(29_900);
    response.writeHead(500).end();
  });
  t.regex((await webhook.authenticateToken("token", AUDIENCES)).errors.join(), /responded with 500/);
});

test("a response that is no TokenReview is a failure, which is not cached", async (t) => {
  const jane = (user: object, status: object = {}) =>
    JSON.stringify({ status: { authenticated: true, user: { username: "jane", ...user }, ...status } });
  const invalid = [
    ...["", "[]", '{"status":"error"}', '{"kind":"Status","status":{}}'],
    ...[jane({ groups: "dev" }), jane({ extra: { scopes: "read" } }), jane({}, { audiences: "vault" })],
  ];
  const bodies = [...invalid, jane({ groups: null, constructor: 1 })];
  const clock = new ManualClock();
  const webhook = await webhookOf(t, clock, (_request, response) => response.end(bodies.shift()));
  const cache = new TokenCache(webhook, clock, { successMs: 1_000, unknownMs: 1_000 });
  for (const body of invalid) {
    const { errors } = await cache.authenticateToken("token", AUDIENCES);
    t.regex(errors.join(), /^the response is no TokenReview/, body);
  }
  t.is((await cache.authenticateToken("token", AUDIENCES)).user?.name, "jane");
});

test("a server of others is asked whose a token is, and its responses count for a while", async (t) => {
  const asked: { apiVersion: string; spec: { token: string; audiences: string[] } }[] = [];
  const statuses: Record<string, object> = {
    good: { authenticated: true, user: { username: "jane", groups: ["dev"], extra: { "a.io/b": ["c"] } } },
    wrong: { authenticated: false, error: "it is over" },
    unknown: { authenticated: false },
    vault: { authenticated: true, user: { username: "jane" }, audiences: ["vault"] },
    nobody: { authenticated: true, user: {} },
  };
  const server = createServer((request, response) => {
    let text = "";
    request.on("data", (chunk) => {
      text += chunk;
    });
    request.on("end", () => {
      const review = JSON.parse(text);
      asked.push(review);
      const status = statuses[review.spec.token];
      response.writeHead(status ? 200 : 403).end(JSON.stringify({ ...review, status }));
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const clock = new ManualClock();
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/review`;
  const logged: unknown[] = [];
  const log: Log = (_level, message, fields) => void logged.push({ message, ...fields });
  const settings = { endpoint: { url }, version: "v1beta1", cacheMs: 0 } as const;
  const webhook = new WebhookTokenAuthenticator(settings, clock, log);
  t.teardown(() => {
    webhook.close();
    server.close();
  });
  const cache = new TokenCache(webhook, clock, { successMs: 1_000, unknownMs: 1_000 });
  const judge = (token: string, ...wanted: string[]) =>
    cache.authenticateToken(token, { wanted, own: ["api"] });

  const [jane, again] = await Promise.all([judge("good", "api"), judge("good", "api")]);
  const user = { name: "jane", uid: "", groups: ["dev"], extra: { "a.io/b": ["c"] } };
  t.deepEqual(jane, { user, audiences: ["api"], errors: [] });
  t.is(again, jane);
  t.is(await judge("good", "api"), jane);
  t.is(asked.length, 1);
  t.is(asked[0]!.apiVersion, "authentication.k8s.io/v1beta1");
  t.deepEqual(asked[0]!.spec, { token: "good", audiences: ["api"] });
  clock.advance(1_001);
  await judge("good", "api");
  t.is(asked.length, 2);

  t.deepEqual((await judge("good", "vault")).user, undefined, "it says nothing of audiences");
  t.deepEqual((await judge("vault", "vault")).audiences, ["vault"]);
  t.is((await judge("vault", "api")).user, undefined);
  t.deepEqual((await judge("wrong", "api")).errors, ["it is over"]);
  t.deepEqual((await judge("unknown", "api")).errors, []);
  t.regex((await judge("nobody", "api")).errors.join(), /names no user/);
  const before = asked.length;
  t.regex((await judge("forbidden", "api")).errors.join(), /the server responded with 403/);
  await judge("forbidden", "api");
  t.is(asked.length, before + 2, "an outage is not remembered");
  t.deepEqual(logged, [{ message: "the token webhook fails", why: "it responded with 403" }]);
});

test("a result from before the authenticators changed is not cached", async (t) => {
  const calls: ((verdict: TokenVerdict) => void)[] = [];
  const authenticator = { authenticateToken: () => new Promise<TokenVerdict>((end) => calls.push(end)) };
  const cache = new TokenCache(authenticator, new ManualClock(), { successMs: 1_000, unknownMs: 0 });
  const judge = () => cache.authenticateToken("token", { wanted: [], own: [] });
  const before = judge();
  cache.clear();
  const after = judge();
  calls[0]!({ user: { name: "jane", uid: "", groups: [], extra: {} }, audiences: [], errors: [] });
  await before;
  const later = judge();
  calls[1]!({ audiences: [], errors: ["its issuer is gone"] });
  t.is(await later, await after);
});
