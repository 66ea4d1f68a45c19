import { parseServeArgs } from "@quorate/server/check-serve-args";
import type { AdminMember } from "@quorate/store-server/cluster-admin";
import test from "ava";
import { newMemberFlags } from "../src/commands/new-member-flags.ts";

function member(id: bigint, name: string, url: string): AdminMember {
  return { id, name, peerUrls: [url], clientUrls: [], isLearner: false };
}

function flagsOf(added: AdminMember) {
  const lines = newMemberFlags(added, [member(1n, "m1", "https://10.0.0.1:2380"), { ...added, name: "" }]);
  return parseServeArgs(lines.join(" ").split(" "), (message) => new Error(message)).flags;
}

test("a new member listens where the others call it", (t) => {
  t.like(flagsOf(member(4n, "m4", "https://10.0.0.4:2380")), {
    name: "m4",
    initialClusterState: "existing",
    listenPeerUrls: ["https://10.0.0.4:2380"],
    initialCluster: "m1=https://10.0.0.1:2380,m4=https://10.0.0.4:2380",
  });
});

test("one with a host name listens on all addresses, and advertises the name", (t) => {
  t.like(flagsOf(member(4n, "m4", "https://m4.example.com:2390")), {
    listenPeerUrls: ["https://0.0.0.0:2390"],
    initialAdvertisePeerUrls: ["https://m4.example.com:2390"],
  });
});

test("a name that etcd allows is one word for the shell", (t) => {
  t.regex(newMemberFlags(member(4n, "rack 2", "https://10.0.0.4:2380"), [])[0]!, /^--name 'rack 2' /);
});

test("only an arbiter is started as one", (t) => {
  const added = member(4n, "m4", "https://10.0.0.4:2380");
  t.falsy(flagsOf(added).arbiter);
  t.true(flagsOf({ ...added, isArbiter: true }).arbiter);
});
