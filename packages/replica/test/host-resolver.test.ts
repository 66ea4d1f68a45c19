import type { LookupAddress } from "node:dns";
import { type LookupFunction, Socket } from "node:net";
import { ManualClock } from "@quorate/base";
import test from "ava";
import { ConnectDeadline } from "../src/peers/connect-deadline.ts";
import { HostResolver } from "../src/peers/host-resolver.ts";

const settle = () => new Promise((resolve) => setImmediate(resolve));
const at = (address: string): LookupAddress[] => [{ address, family: 4 }];

/** A resolver whose system lookups end when the test says so. DNS responds for the names in `zone`. */
function openResolver() {
  const clock = new ManualClock();
  const running = new Map<string, Parameters<LookupFunction>[2]>();
  const begun: string[] = [];
  const zone = new Map<string, LookupAddress[]>();
  const { lookup } = new HostResolver(
    {
      lookup: (host, _options, done) => {
        begun.push(host);
        running.set(host, done);
      },
      queryDns: async (host) => zone.get(host) ?? Promise.reject(new Error("ETIMEOUT")),
    },
    clock,
  );
  const results: string[] = [];
  return {
    ...{ begun, zone, results },
    ask: (host: string) => lookup(host, {}, (error, found) => results.push(error?.code ?? String(found))),
    found: (host: string, address: string) => running.get(host)!(null, at(address)),
    fail: (host: string, code: string) => running.get(host)!(Object.assign(new Error(code), { code }), ""),
    pass: async (ms: number) => {
      clock.advance(ms);
      await settle();
    },
  };
}

test("attempts share one lookup of a name, however long it takes", async (t) => {
  const { ask, found, pass, begun, results } = openResolver();
  for (let attempt = 0; attempt < 3; attempt++) {
    ask("a");
    await pass(2000);
  }
  found("a", "10.0.0.1");
  t.deepEqual(begun, ["a"]);
  t.deepEqual(results, ["10.0.0.1", "10.0.0.1", "10.0.0.1"]);
});

test("the last address serves while lookups are late or fail, until the name changes", async (t) => {
  const { ask, found, fail, pass, results } = openResolver();
  ask("a");
  found("a", "10.0.0.1");
  ask("a");
  await pass(100);
  t.is(results.length, 2);
  found("a", "10.0.0.2");
  ask("a");
  fail("a", "EAI_AGAIN");
  ask("a");
  fail("a", "ENOTFOUND");
  t.deepEqual(results, ["10.0.0.1", "10.0.0.1", "10.0.0.2", "ENOTFOUND"]);
});

test("a new name whose lookup waits behind dead ones is taken from DNS", async (t) => {
  const { ask, pass, zone, results } = openResolver();
  zone.set("a", at("10.0.0.1"));
  for (const host of ["dead-1", "dead-2", "a"]) ask(host);
  await pass(100);
  t.deepEqual(results, ["10.0.0.1"]);
});

test("names that have timed out take no thread until DNS responds, and then one between them", async (t) => {
  const { ask, found, fail, pass, zone, begun, results } = openResolver();
  const askBoth = async (): Promise<void> => {
    ask("a");
    ask("b");
    await pass(10_000);
  };
  await askBoth();
  for (const host of begun.splice(0)) fail(host, "EAI_AGAIN");
  await askBoth();
  t.deepEqual([begun, results.splice(0)], [[], Array(4).fill("EAI_AGAIN")]);
  zone.set("a", []).set("b", []);
  await askBoth();
  t.deepEqual(begun, ["a"]);
  found("a", "10.0.0.1");
  found("b", "10.0.0.2");
  t.deepEqual(results, ["10.0.0.1", "10.0.0.2"]);
});

test("a name that DNS never responds for is looked up again after a minute", async (t) => {
  const { ask, fail, pass, begun } = openResolver();
  ask("a");
  await pass(10_000);
  fail("a", "EAI_AGAIN");
  await pass(60_000);
  ask("a");
  t.deepEqual(begun, ["a", "a"]);
});

test("a slow lookup takes no time from the connection, and each address has its own", (t) => {
  const clock = new ManualClock();
  const socket = Object.assign(new Socket(), { connecting: true }).on("error", () => {});
  const deadline = new ConnectDeadline({ clock, url: "http://a:1", silenceMs: 2000, socket: () => socket });
  const slow: LookupFunction = (_host, _options, done) =>
    clock.setTimer(1300, () => done(null, [...at("10.0.0.1"), ...at("10.0.0.2")]));
  deadline.timed(slow)("a", { all: true }, () => {});
  clock.advance(3299);
  t.false(socket.destroyed);
  clock.advance(1);
  t.true(socket.destroyed);
});
