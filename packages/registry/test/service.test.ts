import { seededRandom } from "@quorate/base";
import { FeatureGates } from "@quorate/base/feature-gates";
import { effectiveVersion } from "@quorate/base/kubernetes-version";
import { builtinSchema } from "@quorate/kinds";
import type { KubernetesObject } from "@quorate/object";
import { objectsIn, stringIn, stringsIn } from "@quorate/object";
import { encodeProtobuf } from "@quorate/schema";
import test, { type ExecutionContext } from "ava";
import { openObjectStores, type ResourceStore } from "../src/index.ts";
import { AddressRange, blockOf } from "../src/kinds/address-range.ts";
import { context, openStores, schema, service } from "./support/open-stores.ts";
import { refusal } from "./support/refusal.ts";

async function openServices(t: ExecutionContext, options: Parameters<typeof openStores>[1] = {}) {
  const server = await openStores(t, options);
  const services = server.stores.store("", "services");
  const addresses = server.stores.store("networking.k8s.io", "ipaddresses");
  const create = async (name: string, spec: object = {}) =>
    (await services.create(service(name, spec as never), context("ns"))).decode();
  return { ...server, services, addresses, create };
}

const NODE_PORT = { type: "NodePort", externalTrafficPolicy: "Cluster" };
const names = async (store: ResourceStore): Promise<string[]> =>
  (await store.list({ namespace: "" })).items.map((item) => item.name);
const nodePorts = (object: KubernetesObject): number[] =>
  objectsIn(object.spec, "ports").map((port) => Number(port.nodePort));

test("a service takes a free address, for which there is an IPAddress that names it", async (t) => {
  const { create, addresses } = await openServices(t);
  const { spec } = await create("a");
  t.like(spec, { ipFamilies: ["IPv4"], ipFamilyPolicy: "SingleStack" });
  const ip = stringIn(spec, "clusterIP");
  t.deepEqual(spec?.clusterIPs, [ip]);
  t.regex(ip, /^10\.0\.0\.(1[7-9]|[2-9]\d|\d{3})$/, "out of the part that is not for named addresses");
  const address = (await addresses.get("", ip)).decode();
  t.deepEqual(address.spec, { parentRef: { resource: "services", namespace: "ns", name: "a" } });
  t.deepEqual(address.metadata.labels, {
    "ipaddress.kubernetes.io/ip-family": "IPv4",
    "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
  });
  t.truthy(address.metadata.uid);
});

test("an address that is asked for is given once, and only within the range", async (t) => {
  const { create, services } = await openServices(t);
  t.is((await create("a", { clusterIP: "10.0.0.1" })).spec?.clusterIP, "10.0.0.1");
  const ask = (clusterIP: string) => refusal(t, services.create(service("b", { clusterIP }), context("ns")));
  t.regex(
    (await ask("10.0.0.1")).message ?? "",
    /failed to allocate IP 10\.0\.0\.1: provided IP is already allocated$/,
  );
  t.regex((await ask("10.1.0.1")).message ?? "", /the provided network does not match the current range$/);
  t.is((await ask("10.0.0.999")).code, 422);
});

test("members that create at the same time never give an address or a port twice", async (t) => {
  const { services, kv, clock } = await openServices(t);
  const other = openObjectStores({ kv, schema, clock, random: { next: () => 0, int: () => 0 } });
  const third = openObjectStores({ kv, schema, clock, random: { next: () => 0, int: () => 0 } });
  t.teardown(() => Promise.all([other.close(), third.close()]));
  await Promise.all([other.ready(), third.ready()]);
  const members = [services, other.store("", "services"), third.store("", "services")];
  const made = await Promise.all(
    Array.from({ length: 60 }, (_, i) =>
      members[i % 3]!.create(service(`s${i}`, NODE_PORT), context("ns")).then((stored) => stored.decode()),
    ),
  );
  t.is(new Set(made.map(({ spec }) => spec?.clusterIP)).size, 60);
  t.is(new Set(made.flatMap(nodePorts)).size, 60);
});

test("a Service may have more node ports than a txn has operations, and none is given twice", async (t) => {
  const { services, kv, clock } = await openServices(t);
  const other = openObjectStores({ kv, schema, clock, random: seededRandom(2) });
  t.teardown(() => other.close());
  await other.ready();
  const members = [services, other.store("", "services")];
  const counts = [125, 126, 127, 128, 1_100];
  const made = await Promise.all(
    counts.map(async (length, i) => {
      const ports = Array.from({ length }, (_, at) => {
        return { name: `p${at}`, protocol: "UDP", port: at + 1, targetPort: 80 };
      });
      const given = service(`s${i}`, { ...NODE_PORT, ports });
      return (await members[i % 2]!.create(given, context("ns"))).decode();
    }),
  );
  const prefix = "/registry/ranges/servicenodeports";
  const keys = { key: Buffer.from(`${prefix}/`), rangeEnd: Buffer.from(`${prefix}0`), countOnly: true };
  t.is(new Set(made.flatMap(nodePorts)).size, 1_606);
  t.is((await kv.range(keys)).count, 1_606);
  for (const i of counts.keys()) await services.delete("ns", `s${i}`, {}, context("ns"));
  t.is((await kv.range(keys)).count, 0);
});

test("a Service with many node ports is admitted again only if one of its own was taken", async (t) => {
  const { services, create } = await openServices(t);
  const ports = Array.from({ length: 200 }, (_, at) => {
    return { name: `p${at}`, protocol: "UDP", port: at + 1, targetPort: 80, nodePort: 30_000 + at };
  });
  let admitted = 0;
  const createBeside = (nodePort: number) => {
    const admit = async () => {
      await create(`small${admitted++}`, { ...NODE_PORT, ports: [{ ...ports[0], nodePort }] });
    };
    return services.create(service("large", { ...NODE_PORT, ports }), context("ns", "", { admit }));
  };
  t.regex((await refusal(t, createBeside(30_199))).message ?? "", /provided port is already allocated/);
  ports.pop();
  await createBeside(31_000);
  t.is(admitted, 2);
});

test("what imported services hold is not given again, though nothing else says so", async (t) => {
  const { kv, create, services } = await openServices(t, { nodePorts: { first: 30_000, last: 30_001 } });
  const old = service("old", { ...NODE_PORT, clusterIP: "10.0.0.7", clusterIPs: ["10.0.0.7"] });
  old.metadata.namespace = "ns";
  objectsIn(old.spec, "ports")[0]!.nodePort = 30_000;
  await kv.put({
    key: Buffer.from("/registry/services/specs/ns/old"),
    value: Buffer.from(JSON.stringify(old)),
  });
  const requested = service("a", { clusterIP: "10.0.0.7" });
  const status = await refusal(t, services.create(requested, context("ns")));
  t.regex(status.message ?? "", /provided IP is already allocated$/);
  t.deepEqual(nodePorts(await create("b", NODE_PORT)), [30_001]);
  t.regex(
    (await refusal(t, services.create(service("c", NODE_PORT), context("ns")))).message ?? "",
    /range is full$/,
  );
  await services.delete("ns", "old", {}, context("ns"));
  t.deepEqual(nodePorts(await create("d", { ...NODE_PORT, clusterIP: "10.0.0.7" })), [30_000]);
});

const BITMAP = Buffer.from("/registry/ranges/servicenodeports");
const withPort = (nodePort: number) => ({
  ...NODE_PORT,
  ports: [{ port: 80, protocol: "TCP", targetPort: 80, nodePort }],
});

/** Services on a store that has kube-apiserver's bitmap. */
async function openWithBitmap(t: ExecutionContext) {
  const server = await openServices(t);
  const setBitmap = (...bytes: number[]) => {
    const gvk = { group: "", version: "v1", kind: "RangeAllocation" };
    const data = Buffer.from(bytes).toString("base64");
    const value = encodeProtobuf(schema, gvk, { metadata: {}, range: "30000-32767", data });
    return server.kv.put({ key: BITMAP, value });
  };
  const bits = async () => {
    const { data } = JSON.parse(
      Buffer.from((await server.kv.range({ key: BITMAP })).kvs[0]!.value).toString(),
    );
    return BigInt(`0x0${Buffer.from(data, "base64").toString("hex")}`);
  };
  await setBitmap();
  return { ...server, setBitmap, bits };
}

test("beside a kube-apiserver a node port has one owner, and is free once either deletes it", async (t) => {
  const { kv, clock, create, services, setBitmap, bits } = await openWithBitmap(t);
  await setBitmap(0b10, 0);
  t.is((await refusal(t, create("early", withPort(30_009)))).code, 422, "its Service is not written yet");
  await create("a", withPort(30_001));
  t.is(await bits(), 0b10_0000_0010n);

  await kv.deleteRange({ key: Buffer.from("/registry/services/specs/ns/a") });
  await setBitmap(0b10, 0);
  await create("b", withPort(30_001));
  await services.delete("ns", "b", {}, context("ns"));
  t.is(await bits(), 0b10_0000_0000n);

  await clock.advance(60_000);
  t.deepEqual(nodePorts(await create("late", withPort(30_009))), [30_009], "the bit has leaked");
});

test("a bit that leaked before the start is free at once", async (t) => {
  const { kv, clock, setBitmap, bits } = await openWithBitmap(t);
  await setBitmap(0b11);
  const restarted = openObjectStores({ kv, schema, clock, random: seededRandom(2) });
  t.teardown(() => restarted.close());
  await restarted.ready();
  await restarted.store("", "services").create(service("a", withPort(30_000)), context("ns"));
  t.is(await bits(), 1n);
});

test("concurrent writers of the bitmap lose no bit and no request", async (t) => {
  const { kv, clock, services, bits } = await openWithBitmap(t);
  const other = openObjectStores({ kv, schema, clock, random: seededRandom(2) });
  t.teardown(() => other.close());
  await other.ready();
  const members = [services, other.store("", "services")];
  const all = Array.from({ length: 120 }, (_, i) => i);
  await Promise.all(
    all.map((i) => members[i % 2]!.create(service(`s${i}`, withPort(30_000 + i)), context("ns"))),
  );
  t.is(await bits(), (1n << 120n) - 1n);
  await Promise.all(all.map((i) => members[i % 2]!.delete("ns", `s${i}`, {}, context("ns"))));
  t.is(await bits(), 0n);
});

test("a full range is an error, and a deleted service makes room", async (t) => {
  const { create, services } = await openServices(t, { serviceCidrs: ["10.0.0.0/29"] });
  for (let i = 1; i <= 6; i++) await create(`s${i}`);
  const status = await refusal(t, services.create(service("x"), context("ns")));
  t.like(status, { code: 500 });
  t.regex(status.message ?? "", /failed to allocate a serviceIP for Service "x": range is full$/);
  const gone = (await services.delete("ns", "s3", {}, context("ns"))).object.decode();
  t.is((await create("x")).spec?.clusterIP, gone.spec?.clusterIP);
});

test("the search for the last free address of a range skips the full blocks", (t) => {
  for (const [cidr, free] of [
    ["10.0.0.0/16", "10.0.77.64"],
    ["10.0.0.0/16", "10.0.0.63"],
    ["10.0.0.0/16", "10.0.255.254"],
    ["fd00::/112", "fd00::abff"],
  ] as const) {
    let probes = 0;
    const has = (address: string) => ++probes > 0 && address !== free;
    const countInBlock = (first: string) =>
      first !== blockOf(first) ? 0 : first === blockOf(free) ? 63 : 64;
    t.is(new AddressRange(cidr).findFree({ has, countInBlock }, seededRandom(1)), free);
    t.true(probes < 1500, `${probes} probes for ${free}`);
  }
});

test("an address that is released in a full block is allocated again", async (t) => {
  const { create, services } = await openServices(t, { serviceCidrs: ["10.0.0.0/24"] });
  const holders = new Map<unknown, string>();
  for (let i = 1; i <= 254; i++) holders.set((await create(`s${i}`)).spec?.clusterIP, `s${i}`);
  t.is(holders.size, 254);
  for (const address of ["10.0.0.64", "10.0.0.100", "10.0.0.191"]) {
    t.is((await refusal(t, services.create(service("x"), context("ns")))).code, 500);
    await services.delete("ns", holders.get(address)!, {}, context("ns"));
    t.is((await create(holders.get(address)!)).spec?.clusterIP, address);
  }
});

test("a rejected service leaves no address behind, nor does a dry run", async (t) => {
  const { services, addresses } = await openServices(t);
  t.is((await refusal(t, services.create(service("A_"), context("ns")))).code, 422);
  const dry = await services.create(service("a"), context("ns", "", { dryRun: true }));
  t.not(stringIn(dry.decode().spec, "clusterIP"), "");
  t.deepEqual(await names(addresses), []);
});

test("headless and external services take no address", async (t) => {
  const { create, addresses } = await openServices(t);
  t.deepEqual((await create("h", { clusterIP: "None" })).spec?.clusterIPs, ["None"]);
  const external = { type: "ExternalName", externalName: "a.b", internalTrafficPolicy: undefined };
  t.is((await create("e", external)).spec?.clusterIP, undefined);
  const both = await create("s", { clusterIP: "None", selector: undefined });
  t.like(both.spec, { ipFamilies: ["IPv4", "IPv6"], ipFamilyPolicy: "RequireDualStack" });
  t.deepEqual(await names(addresses), []);
});

test("a change to ExternalName gives the address back, one from it takes one", async (t) => {
  const { create, services, addresses } = await openServices(t);
  await create("a");
  await services.update(
    "ns",
    "a",
    (current) => ({
      ...current!,
      spec: { type: "ExternalName", externalName: "a.b", sessionAffinity: "None" },
    }),
    context("ns"),
  );
  t.deepEqual(await names(addresses), []);
  const back = await services.update(
    "ns",
    "a",
    (current) => ({ ...current!, spec: service("a").spec! }),
    context("ns"),
  );
  t.deepEqual(await names(addresses), [stringIn(back.object.decode().spec, "clusterIP")]);
});

test("node ports are given, kept over updates, shared by a port's protocols, and given back", async (t) => {
  const { create, services, kv } = await openServices(t);
  const ports = [
    { name: "t", port: 53, protocol: "TCP", targetPort: 53 },
    { name: "u", port: 53, protocol: "UDP", targetPort: 53 },
    { name: "w", port: 80, protocol: "TCP", targetPort: 80, nodePort: 30_001 },
  ];
  const made = await create("a", { ...NODE_PORT, ports });
  const [tcp, udp, web] = nodePorts(made);
  t.is(tcp, udp);
  t.is(web, 30_001);
  t.true(tcp! >= 30_086 && tcp! <= 32_767);
  const held = async (): Promise<number> =>
    (await kv.range({ key: Buffer.from("/registry/ranges/"), rangeEnd: Buffer.from("/registry/ranges0") }))
      .count;
  t.is(await held(), 2);
  const apply = (spec: object) =>
    services
      .update("ns", "a", () => service("a", spec as never), context("ns"))
      .then(({ object }) => object.decode());
  t.deepEqual(nodePorts(await apply({ ...NODE_PORT, ports })), [tcp!, udp!, 30_001]);
  await apply({ ...NODE_PORT, ports: ports.slice(0, 2) });
  t.is(await held(), 1);
  await apply({});
  t.is(await held(), 0);
});

test("a port that is taken or out of range is rejected with its path", async (t) => {
  const { create, services } = await openServices(t);
  const with_ = (nodePort: number) => ({
    ...NODE_PORT,
    ports: [{ port: 80, protocol: "TCP", targetPort: 80, nodePort }],
  });
  await create("a", with_(30_500));
  const ask = (nodePort: number) => refusal(t, services.create(service("b", with_(nodePort)), context("ns")));
  t.like((await ask(30_500)).details?.causes?.[0], {
    field: "spec.ports[0].nodePort",
    message: "Invalid value: 30500: provided port is already allocated",
  });
  t.regex((await ask(80)).message ?? "", /The range of valid ports is 30000-32767$/);
});

test("a load balancer with local traffic gets a port for health checks", async (t) => {
  const { create } = await openServices(t);
  const { spec } = await create("a", {
    type: "LoadBalancer",
    externalTrafficPolicy: "Local",
    allocateLoadBalancerNodePorts: false,
  });
  t.true(Number(spec?.healthCheckNodePort) >= 30_000);
  t.is(objectsIn(spec, "ports")[0]?.nodePort, undefined, "and no others where it does not want them");
});

test("two families where the cluster has two, rejected where it has one", async (t) => {
  const dual = await openServices(t, { serviceCidrs: ["10.0.0.0/24", "fd00::/112"] });
  const { spec } = await dual.create("a", { ipFamilyPolicy: "PreferDualStack" });
  const [v4, v6] = stringsIn(spec, "clusterIPs");
  t.regex(v4!, /^10\.0\.0\./);
  t.regex(v6!, /^fd00::/);
  t.deepEqual(await names(dual.addresses), [v4!, v6!].sort());
  const single = await openServices(t);
  const requested = service("a", { ipFamilyPolicy: "RequireDualStack" });
  const status = await refusal(t, single.services.create(requested, context("ns")));
  t.regex(status.message ?? "", /this cluster is not configured for dual-stack services$/);
});

test("addresses come from the ServiceCIDRs once there are some", async (t) => {
  const { create, stores } = await openServices(t);
  const cidr = {
    kind: "ServiceCIDR",
    apiVersion: "networking.k8s.io/v1",
    metadata: { name: "kubernetes" },
    spec: { cidrs: ["10.7.0.0/24"] },
  };
  await stores.store("networking.k8s.io", "servicecidrs").create(cidr, context(""));
  t.regex(stringIn((await create("a")).spec, "clusterIP"), /^10\.7\.0\./);
});

function serviceCidr(name: string, ...cidrs: string[]): KubernetesObject {
  return { kind: "ServiceCIDR", apiVersion: "networking.k8s.io/v1", metadata: { name }, spec: { cidrs } };
}

test("another ServiceCIDR does not change the default family, whatever its name", async (t) => {
  const { create, stores } = await openServices(t, { serviceCidrs: ["10.0.0.0/24", "fd00::/112"] });
  const cidrs = stores.store("networking.k8s.io", "servicecidrs");
  await cidrs.create(serviceCidr("kubernetes", "10.0.0.0/24", "fd00::/112"), context(""));
  await cidrs.create(serviceCidr("extra", "fd01::/112", "10.1.0.0/24"), context(""));
  t.deepEqual((await create("a")).spec?.ipFamilies, ["IPv4"]);
  await cidrs.delete("", "kubernetes", {}, context(""));
  t.deepEqual((await create("b")).spec?.ipFamilies, ["IPv4"]);
});

test("while no ServiceCIDR is ready, only a Service that needs an address is rejected", async (t) => {
  const { create, services, stores } = await openServices(t);
  const cidrs = stores.store("networking.k8s.io", "servicecidrs");
  const cidr = serviceCidr("kubernetes", "10.0.0.0/24");
  cidr.metadata.finalizers = ["networking.k8s.io/service-cidr-finalizer"];
  await cidrs.create(cidr, context(""));
  await create("old");
  await cidrs.delete("", "kubernetes", {}, context(""));
  for (const dryRun of [false, true]) {
    const status = await refusal(t, services.create(service("a"), context("ns", "", { dryRun })));
    t.regex(status.message ?? "", /range is full; no IPv4 ServiceCIDR is ready/);
  }
  t.deepEqual((await create("headless", { clusterIP: "None" })).spec?.ipFamilies, ["IPv4"]);
  await t.notThrowsAsync(services.update("ns", "old", () => service("old", NODE_PORT), context("ns")));
});

test("a Service keeps its address to itself after its IPAddress is deleted", async (t) => {
  const { create, addresses, services } = await openServices(t);
  await create("a", { clusterIP: "10.0.0.9" });
  await addresses.delete("", "10.0.0.9", {}, context(""));
  t.regex((await refusal(t, create("b", { clusterIP: "10.0.0.9" }))).message ?? "", /already allocated$/);
  await services.delete("ns", "a", {}, context("ns"));
  await t.notThrowsAsync(create("b", { clusterIP: "10.0.0.9" }));
});

test("addresses are written as RFC 5952 says", (t) => {
  // Only the address that is written so counts as free.
  for (const [cidr, address] of [
    ["10.96.0.0/30", "10.96.0.1"],
    ["2001:db8::/126", "2001:db8::1"],
    ["2001:db8:0:1:0:0:0:0/126", "2001:db8:0:1::1"],
    ["fd00:0:1::/126", "fd00:0:1::1"],
  ] as const) {
    t.is(
      new AddressRange(cidr).findFree(
        { has: (one) => one !== address, countInBlock: () => 0 },
        seededRandom(1),
      ),
      address,
    );
  }
  const range = new AddressRange("10.0.0.0/24");
  t.true(range.contains("10.0.0.254"));
  for (const outside of ["10.0.0.0", "10.0.0.255", "10.0.1.1", "::1", "x"])
    t.false(range.contains(outside), outside);
});

for (const [release, emulated, left] of [
  [36, 36, ["dry", "other"]],
  [37, 36, ["dry", "finalized", "other", "plain"]],
] as const) {
  test(`in release 1.${release}, deleting Services leaves the Endpoints ${left}`, async (t) => {
    const gates = new FeatureGates({ version: effectiveVersion(release, emulated) });
    const { create, services, stores } = await openServices(t, { schema: builtinSchema({ gates }) });
    const endpoints = stores.store("", "endpoints");
    for (const name of ["dry", "finalized", "other", "plain"]) {
      await create(name);
      const object = { kind: "Endpoints", apiVersion: "v1", metadata: { name, namespace: "ns" } };
      await endpoints.create(object, context("ns"));
    }
    const setFinalizers = (...finalizers: string[]) =>
      services.update(
        "ns",
        "finalized",
        (current) => ({ ...current!, metadata: { ...current!.metadata, finalizers } }),
        context("ns"),
      );
    await create("none");
    await setFinalizers("example.com/hold");
    for (const name of ["finalized", "none", "plain"]) await services.delete("ns", name, {}, context("ns"));
    await services.delete("ns", "dry", {}, context("ns", "", { dryRun: true }));
    t.true((await names(endpoints)).includes("finalized"));
    await setFinalizers();
    t.deepEqual(await names(endpoints), [...left]);
  });
}
