import { ManualClock } from "@quorate/base";
import test from "ava";
import { DocumentCache } from "../src/aggregation/document-cache.ts";
import { type RemoteApi, remoteApiOf } from "../src/aggregation/remote-api.ts";

const service = { namespace: "a", name: "b" };
const remote: RemoteApi = remoteApiOf({
  kind: "APIService",
  apiVersion: "apiregistration.k8s.io/v1",
  metadata: { name: "v1.toys.com" },
  spec: { group: "toys.com", version: "v1", service },
})!;
const USER = { name: "u", uid: "", groups: [], extra: {} };

/** Lets what was begun in the background end. */
const turns = () => new Promise<void>((resolve) => setImmediate(resolve));

test("a document is kept for a minute, and an older one is given while it is fetched anew", async (t) => {
  const clock = new ManualClock();
  let body = "1";
  let asked = 0;
  const send = async () => {
    asked++;
    if (body === "") throw new Error("away");
    return { status: 200, headers: {}, bytes: Buffer.from(body) };
  };
  const documents = new DocumentCache({ send }, clock, {
    request: () => ({ path: "/", user: USER, limitMs: 1 }),
    read: ({ bytes }) => ({ text: bytes.toString() }),
  });
  const first = await documents.of(remote);
  t.is(await documents.of(remote), first);
  t.is(asked, 1);
  clock.advance(60_000);
  t.is(await documents.of(remote), first);
  await turns();
  t.is(asked, 2);
  // The same again: whoever has made something of it need not do so anew.
  t.is(await documents.of(remote), first);
  body = "2";
  clock.advance(60_000);
  await documents.of(remote);
  await turns();
  t.deepEqual(await documents.of(remote), { text: "2" });
  body = "";
  clock.advance(60_000);
  await documents.of(remote);
  await turns();
  await t.throwsAsync(documents.of(remote), { message: "away" });
  t.is(asked, 4);
  body = "3";
  clock.advance(500);
  t.deepEqual(await documents.of(remote), { text: "3" }, "the first request after its recovery succeeds");
});

test("a server that hangs holds up requests for a second, then they get its last result", async (t) => {
  const clock = new ManualClock();
  let body = Promise.withResolvers<string>();
  const send = async () => ({ status: 200, headers: {}, bytes: Buffer.from(await body.promise) });
  const documents = new DocumentCache({ send }, clock, {
    request: () => ({ path: "/", user: USER, limitMs: 1 }),
    read: ({ bytes }) => bytes.toString(),
  });
  const afterSecond = () => {
    const document = documents.of(remote).catch((error: Error) => error.message);
    clock.advance(1_000);
    return Promise.race([document, turns().then(() => "waits")]);
  };
  t.is(await afterSecond(), "waits", "there is no result yet");
  body.resolve("1");
  t.is(await documents.of(remote), "1");
  body = Promise.withResolvers();
  clock.advance(3_600_000);
  t.is(await afterSecond(), "1");
  t.is(await documents.of(remote), "1");
  body.reject(new Error("away"));
  await turns();
  body = Promise.withResolvers();
  clock.advance(3_600_000);
  t.is(await afterSecond(), "away");
});

test("after a long time without requests, neither an old document nor an old failure is given", async (t) => {
  const clock = new ManualClock();
  const bodies = ["", "1", "2"];
  const send = async () => {
    const body = bodies.shift()!;
    if (body === "") throw new Error("away");
    return { status: 200, headers: {}, bytes: Buffer.from(body) };
  };
  const documents = new DocumentCache({ send }, clock, {
    request: () => ({ path: "/", user: USER, limitMs: 1 }),
    read: ({ bytes }) => bytes.toString(),
  });
  await t.throwsAsync(documents.of(remote), { message: "away" });
  for (const expected of ["1", "2"]) {
    clock.advance(3_600_000);
    t.deepEqual(await Promise.all([documents.of(remote), documents.of(remote)]), [expected, expected]);
  }
});
