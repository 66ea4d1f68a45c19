import { EventEmitter } from "node:events";
import { SystemClock } from "@quorate/base";
import test from "ava";
import type { EtcdFailure } from "../src/client/etcd-failure.ts";
import type { WatchRpc } from "../src/client/etcd-stream.ts";
import { WatchCall } from "../src/client/watch-call.ts";

test("a watch that the store rejects is not taken for a broken connection", async (t) => {
  const reasons: [string, string][] = [
    ["rpc error: code = PermissionDenied desc = etcdserver: permission denied", "PERMISSION_DENIED"],
    ["rpc error: code = Unauthenticated desc = etcdserver: invalid auth token", "INVALID_AUTH_TOKEN"],
    ["etcdserver: too many requests", "TOO_MANY_REQUESTS"],
    ["mvcc: duplicate watch ID provided on the WatchStream", "UNKNOWN"],
  ];
  for (const [cancel_reason, code] of reasons) {
    const stream = Object.assign(new EventEmitter(), { write: () => true, cancel: () => {} });
    const closed = Promise.withResolvers<EtcdFailure>();
    new WatchCall(
      stream as unknown as WatchRpc,
      { key: Buffer.from("a") },
      { batch: () => {}, closed: (error) => closed.resolve(error as EtcdFailure) },
      { clock: new SystemClock(), endpoint: "here", failed: () => t.fail(), ended: () => {} },
    );
    stream.emit("data", { created: true, canceled: true, cancel_reason, compact_revision: 0, events: [] });
    const { code: got, outcome, isEndpointBad } = await closed.promise;
    t.deepEqual([got, outcome, isEndpointBad], [code, "responded", false], cancel_reason);
  }
});
