import test from "ava";
import protobuf from "protobufjs/minimal.js";
import { type MessageName, messageCodec, raftRequest } from "../src/index.ts";

const b = (text: string) => Buffer.from(text);

/** An entry's data as etcd writes it: an id, the header and one request, by its field. */
function entry<Name extends MessageName>(
  field: number,
  name: Name,
  message: Parameters<ReturnType<typeof messageCodec<Name>>["encode"]>[0],
  user?: { readonly name: string; readonly revision: number },
): Uint8Array {
  const writer = protobuf.Writer.create().uint32(8).uint64(7);
  writer.uint32((field << 3) | 2).bytes(messageCodec(name).encode(message));
  const header = protobuf.Writer.create().uint32(8).uint64(7);
  if (user) header.uint32(18).string(user.name).uint32(24).uint64(user.revision);
  return writer
    .uint32((100 << 3) | 2)
    .bytes(header.finish())
    .finish();
}

test("writes are carried over in the name of who asked", (t) => {
  const put = { key: b("k"), value: b("v"), lease: 5n };
  const user = { name: "jane", revision: 9 };
  const command = raftRequest(entry(4, "etcdserverpb.PutRequest", put, user));
  t.like(command, { op: "as-user", caller: { user: "jane", authRevision: 9 } });
  t.like(command?.op === "as-user" && command.command, { op: "put", request: put });
  const removed = raftRequest(
    entry(5, "etcdserverpb.DeleteRangeRequest", { key: b("a"), range_end: b("c") }),
  );
  t.like(removed, {
    caller: { user: "", authRevision: 0 },
    command: { op: "delete-range", request: { key: b("a"), rangeEnd: b("c") } },
  });
});

test("leases, compactions and alarms are carried over as they are", (t) => {
  t.deepEqual(raftRequest(entry(7, "etcdserverpb.CompactionRequest", { revision: 12, physical: true })), {
    op: "compact",
    revision: 12,
  });
  t.deepEqual(raftRequest(entry(8, "etcdserverpb.LeaseGrantRequest", { ID: 3n, TTL: 60 })), {
    op: "lease-grant",
    id: 3n,
    ttlSeconds: 60,
  });
  const checkpoints = [{ ID: 3n, remaining_TTL: 40 }];
  t.deepEqual(raftRequest(entry(11, "etcdserverpb.LeaseCheckpointRequest", { checkpoints })), {
    op: "lease-checkpoint",
    leases: [{ id: 3n, remainingSeconds: 40 }],
  });
  const alarm = { action: 1, memberID: 2n ** 63n, alarm: 1 };
  t.deepEqual(raftRequest(entry(10, "etcdserverpb.AlarmRequest", alarm)), {
    op: "alarm",
    alarm: "no-space",
    member: 2n ** 63n,
    raised: true,
  });
});

test("what changes nothing of ours is nothing, and what can't be carried over is rejected", (t) => {
  t.is(raftRequest(entry(1300, "etcdserverpb.AuthEnableRequest", {})), undefined, "the cluster's version");
  t.is(raftRequest(entry(3, "etcdserverpb.RangeRequest", { key: b("k") })), undefined);
  t.throws(() => raftRequest(entry(1000, "etcdserverpb.AuthEnableRequest", {})), { code: "UNKNOWN_REQUEST" });
  t.throws(() => raftRequest(entry(1234, "etcdserverpb.AuthEnableRequest", {})), { message: /of kind 1234/ });
});
