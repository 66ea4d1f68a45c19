import { mock } from "node:test";
import { silent } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import test from "ava";
import { NodeHeartbeat } from "../src/node/node-heartbeat.ts";

test("a node that was marked Unknown reports its status with its next heartbeat", async (t) => {
  mock.timers.enable({ apis: ["setTimeout"] });
  t.teardown(() => mock.timers.reset());
  let ready = { type: "Ready", status: "True", reason: "KubeletReady" };
  let reports = 0;
  const call = async (_method: string, path: string) => {
    if (path.endsWith("/status")) reports++;
    return { metadata: {}, status: { conditions: [ready] } };
  };
  const identity = { name: "n", host: "127.0.0.1", port: 1, labels: {}, version: "v1" };
  const heartbeat = new NodeHeartbeat({ call } as unknown as ApiClient, identity, silent);
  await heartbeat.start();
  t.teardown(() => heartbeat.stop());
  const beat = async () => {
    mock.timers.tick(10_000);
    await new Promise(setImmediate);
    return reports;
  };
  t.is(await beat(), 1);
  ready = { type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" };
  t.is(await beat(), 2);
});
