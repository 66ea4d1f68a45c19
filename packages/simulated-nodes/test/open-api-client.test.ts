import { setImmediate as nextTurn } from "node:timers/promises";
import { ApiClient } from "@quorate/client";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { openHeartbeatClient, openNodeClient } from "../src/open-api-client.ts";

test("a node has four calls in flight, in their order, and its heartbeat waits for none", async (t) => {
  const started: string[] = [];
  const ends: (() => void)[] = [];
  ApiClient.prototype.call = (_method, path) => {
    started.push(path);
    return new Promise((resolve) => ends.push(() => resolve({} as KubernetesObject)));
  };
  const endpoint = { url: "https://127.0.0.1:1" };
  const node = openNodeClient(endpoint);
  for (let i = 0; i < 20; i++) void node.call("PATCH", `/${i}`);
  void openHeartbeatClient(endpoint).call("PUT", "/lease");
  await nextTurn();
  t.deepEqual(started, ["/0", "/1", "/2", "/3", "/lease"]);
  ends[1]!();
  await nextTurn();
  t.deepEqual(started.slice(5), ["/4"]);
});
