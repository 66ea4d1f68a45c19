import test from "ava";
import { PodAddresses } from "../src/node/pod-addresses.ts";

test("no two numbered nodes, and no other node, give out the same pod IP", (t) => {
  const names = [...Array.from({ length: 9_999 }, (_, at) => `node-${at + 1}`), "node-01", "edge"];
  const addresses = names.map((name) => new PodAddresses(name).take(""));
  t.is(new Set(addresses).size, names.length);
  t.deepEqual([addresses[0], addresses[9_998]], ["10.192.1.2", "10.231.15.2"]);
});

test("a pod keeps the IP that it has, also one of another range", (t) => {
  const addresses = new PodAddresses("node-45");
  t.deepEqual(
    ["10.133.10.7", "10.192.45.2", ""].map((known) => addresses.take(known)),
    ["10.133.10.7", "10.192.45.2", "10.192.45.3"],
  );
});
