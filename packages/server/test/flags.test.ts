import { chosenPlugins } from "@quorate/admission";
import { FeatureGates } from "@quorate/base/feature-gates";
import { failureLine } from "@quorate/host/failure-line";
import { shellWord } from "@quorate/host/shown-path";
import { kubernetesServiceAddress } from "@quorate/registry/service-address";
import test from "ava";
import { Command, InvalidArgumentError } from "commander";
import { addApiserverFlags, checkApiserverFlags } from "../src/flags/apiserver-flags.ts";
import { checkServeArgs } from "../src/flags/check-serve-args.ts";
import { ownAddresses } from "../src/flags/default-route.ts";
import { readRelease } from "../src/flags/effective-version.ts";
import { addressRanges, boolean, duration, integer, list, urlList } from "../src/flags/flag-values.ts";
import { kubeletSettingsOf } from "../src/flags/kubelet-flags.ts";
import { readApiServerSettings } from "../src/flags/read-api-server-settings.ts";
import { requestLimits } from "../src/flags/request-limits.ts";
import { addServeFlags, type ServeFlags } from "../src/flags/serve-flags.ts";

const refused = { instanceOf: InvalidArgumentError };

test("values of flags are read, or rejected with what they should have been", (t) => {
  t.is(integer(1, 9)("7"), 7);
  t.throws(() => integer(1, 9)("10"), { ...refused, message: /from 1 to 9/ });
  t.throws(() => integer(1, 9)("1.5"), refused);
  t.is(duration("1h30m"), 5_400_000);
  t.is(duration("0"), 0);
  t.throws(() => duration("10"), { ...refused, message: /like 1m30s/ });
  t.true(boolean("true"));
  t.throws(() => boolean("yes"), refused);
  t.deepEqual(list("a,b", undefined), ["a", "b"]);
  t.deepEqual(list("c", ["a"]), ["a", "c"]);
  t.throws(() => list("a,,b", undefined), refused);
  t.deepEqual(urlList("https://10.0.0.1:2380/"), ["https://10.0.0.1:2380"]);
  t.throws(() => urlList("10.0.0.1:2380"), refused);
  t.is(addressRanges("10.0.0.0/16,fd00::/108"), "10.0.0.0/16,fd00::/108");
  t.is(addressRanges("10.0.0.0/16, fd00::/108"), "10.0.0.0/16,fd00::/108");
  t.throws(() => addressRanges("10.0.0.0/33"), refused);
  t.throws(() => addressRanges("10.0.0.0/24,10.1.0.0/24"), { message: /IPv4 and IPv6/ });
});

test("the kubernetes service takes the first address of its range", (t) => {
  t.is(kubernetesServiceAddress("10.0.0.0/24"), "10.0.0.1");
  t.is(kubernetesServiceAddress("10.96.7.9/12"), "10.96.0.1");
  t.is(kubernetesServiceAddress("fd00:10:96::/112,10.0.0.0/24"), "fd00:10:96::1");
});

function parseServe(...args: string[]): Record<string, unknown> {
  const command = addServeFlags(new Command("serve")).exitOverride();
  command.configureOutput({ writeErr: () => {} });
  command.parse(args, { from: "user" });
  return command.opts();
}

test("serve takes kube-apiserver's flags in the ways that they are written", (t) => {
  const flags = parseServe(
    ...["--secure-port", "7443", "--service-account-key-file=a.pub", "--service-account-key-file=b.pub"],
    ...["--controllers=*,-namespace-controller", "--enable-garbage-collector=false", "--event-ttl=2h"],
  );
  t.is(flags["securePort"], 7443);
  t.deepEqual(flags["serviceAccountKeyFile"], ["a.pub", "b.pub"]);
  t.deepEqual(flags["controllers"], ["*", "-namespace-controller"]);
  t.false(flags["enableGarbageCollector"]);
  t.is(flags["eventTtl"], 7_200_000);
  t.deepEqual(parseServe()["controllers"], ["*"]);
  t.throws(() => parseServe("--no-such-flag"), { message: /unknown option/ });
});

test("flags without effect are named, those that would be a promise are rejected", (t) => {
  const read = (...args: string[]) => checkApiserverFlags(parseServe(...args));
  t.deepEqual(read("--apiserver-count=3", "--storage-backend=etcd3", "--watch-cache=false"), [
    "apiserver-count",
    "storage-backend",
    "watch-cache",
  ]);
  t.deepEqual(read(), []);
});

test("kubelets are reached without TLS only on request, and never beside a CA", (t) => {
  const read = (...args: string[]) => kubeletSettingsOf(parseServe(...args) as unknown as ServeFlags);
  t.deepEqual([read().isPlain, read("--kubelet-https=false").isPlain], [false, true]);
  t.throws(() => read("--kubelet-https=false", "--kubelet-certificate-authority=a"), { code: "BAD_FLAGS" });
});

test("seats are the sum of two flags, each of which alone is a bound without fairness", (t) => {
  const read = (...args: string[]) => requestLimits(parseServe(...args) as unknown as ServeFlags);
  t.like(read(), { isFair: true, readingInFlightMax: 400, mutatingInFlightMax: 200 });
  t.like(read("--max-requests-inflight=0"), { isFair: true, readingInFlightMax: 0 });
  const off = read("--enable-priority-and-fairness=false", "--max-requests-inflight=0");
  t.like(off, { isFair: false, readingInFlightMax: Number.MAX_SAFE_INTEGER, mutatingInFlightMax: 200 });
  t.false(read("--max-requests-inflight=0", "--max-mutating-requests-inflight=0").isFair);
  t.is(read("--max-request-memory=20000000").requestBytesMax, 20_000_000);
  t.throws(() => read("--max-request-memory=5"), {
    message: /--max-request-memory 5 must be 0, or at least/,
  });
  t.throws(() => parseServe("--goaway-chance=0.5"), { message: /from 0 to 0\.02/ });
});

test("flags for all members are checked before any starts", (t) => {
  const refuse = (message: RegExp, ...args: string[]) =>
    t.throws(() => checkServeArgs(args), { code: "BAD_FLAGS", message });
  t.notThrows(() =>
    checkServeArgs(["--v=4", "--event-ttl", "2h", "--listen-client-urls=http://127.0.0.1:1"]),
  );
  refuse(/flags for the members: unknown option '--vv=4'/, "--vv=4");
  refuse(/too many arguments/, "1");
  refuse(/--event-ttl.*duration/, "--event-ttl=soon");
  refuse(/--secure-port is set for each of them: give --base-port in front of the --/, "--secure-port=1");
  refuse(/--tls-cipher-suites/, "--tls-cipher-suites=a");
});

test("paths are shown as a shell reads them back", (t) => {
  t.is(shellWord("/data/a-b_1.2/kubeconfig"), "/data/a-b_1.2/kubeconfig");
  if (process.platform !== "win32") t.is(shellWord("/my data/it's"), String.raw`'/my data/it'\''s'`);
});

test("flags of kube-apiserver never take the place of one that has an effect", (t) => {
  const command = new Command("x").option("--vmodule <kind>", "ours");
  addApiserverFlags(command);
  t.is(command.options.filter(({ long }) => long === "--vmodule").length, 1);
});

test("the system's errors become one line that names the thing and the fix", (t) => {
  const system = (code: string, more: object) =>
    failureLine(Object.assign(new Error(code), { code, ...more }));
  t.regex(
    system("EADDRINUSE", { address: "127.0.0.1", port: 80 }),
    /127\.0\.0\.1:80 is in use.*another port/,
  );
  t.regex(system("EACCES", { path: "/data" }), /not permitted: \/data \(EACCES\)/);
  t.regex(system("ENOSPC", { path: "/data" }), /no space left for \/data: free some space/);
  t.false(failureLine(new Error("two\nlines")).includes("\n"));
});

async function gatesOf(...args: string[]) {
  const warnings: string[] = [];
  const flags = parseServe(...args.map((arg) => `--feature-gates=${arg}`)) as unknown as ServeFlags;
  const settings = await readApiServerSettings(flags, (text) => warnings.push(text));
  return { gates: new FeatureGates(settings.featureGates), warnings: warnings.join("\n") };
}

test("feature gates are parsed as kube-apiserver parses them", async (t) => {
  const { gates, warnings } = await gatesOf("kube:EnvFiles=1, kube:HPAScaleToZero = f,", "EnvFiles=False");
  t.deepEqual([gates.isEnabled("EnvFiles"), gates.isEnabled("HPAScaleToZero"), warnings], [false, false, ""]);
  const all = (await gatesOf("ContainerStopSignals=false,AllAlpha=true")).gates;
  t.deepEqual([all.isEnabled("ContainerStopSignals"), all.isEnabled("EmptyDirVolumeMode")], [false, true]);
  t.false(all.isEnabled("CoordinatedLeaderElection"));
  t.true((await gatesOf("AllBeta=true")).gates.isEnabled("CoordinatedLeaderElection"));
  await t.throwsAsync(gatesOf("EnvFiles"), { code: "BAD_FLAGS", message: /EnvFiles/ });
  await t.throwsAsync(gatesOf("EnvFiles=yes"), { code: "BAD_FLAGS", message: /EnvFiles=yes/ });
});

test("a gate that cannot be set is named in a warning, and the others apply", async (t) => {
  const { gates, warnings } = await gatesOf(
    "envfile=false,constructor=true,ImageVolume=false,WorkloadWithJob=true,ResourceHealthStatus=false",
    "KMSv1=true,StorageVersionAPI=true,EtcdRangeStream=false,QOSReserved=true",
  );
  t.regex(warnings, /envfile=false has no effect: unknown feature gate; did you mean EnvFiles\?/);
  t.regex(warnings, /constructor=true has no effect: unknown feature gate$/m);
  t.regex(warnings, /ImageVolume=false has no effect: the gate is locked to true/);
  t.regex(warnings, /WorkloadWithJob is disabled, because it depends on GenericWorkload/);
  t.regex(warnings, /ResourceHealthStatusMessage is disabled, because it depends on ResourceHealthStatus/);
  t.regex(warnings, /KMSv1=true has no effect: only KMS v2/);
  t.regex(warnings, /StorageVersionAPI=true is not fully supported/);
  t.regex(warnings, /EtcdRangeStream=false has no effect: it tunes/);
  t.regex(warnings, /QOSReserved=true has no effect: it is a gate of other/);
  t.deepEqual([gates.isEnabled("KMSv1"), gates.isEnabled("StorageVersionAPI")], [false, true]);
  t.true(gates.isEnabled("ImageVolume"));
  t.false(gates.isEnabled("WorkloadWithJob") || gates.isEnabled("ResourceHealthStatusMessage"));
});

test("a flag that is supported in part is accepted with the values that describe this server", (t) => {
  const read = (...args: string[]) => checkApiserverFlags(parseServe(...args));
  t.is(read("--insecure-port=0").length, 1);
  t.throws(() => read("--insecure-port=8080"), { code: "BAD_FLAGS", message: /is not supported/ });
});

test("underscores, -v=4, deprecated names and empty values are read as kube-apiserver reads them", (t) => {
  const flags = parseServe(
    ...["--service_node_port_range=80-90", "-v=12", "--audit-webhook-batch-initial-backoff", "3s"],
    ...["--oidc-ca-file=", "--etcd_prefix=/a_b"],
  );
  t.like(flags, { v: 12, auditWebhookInitialBackoff: 3_000, oidcCaFile: undefined, etcdPrefix: "/a_b" });
  t.deepEqual(flags["serviceNodePortRange"], { first: 80, last: 90 });
  t.throws(() => parseServe("--no_such"), { message: /unknown option '--no_such'/ });
});

test("an empty --admission-control disables all plugins, unless other flags choose them", async (t) => {
  const warnings: string[] = [];
  const read = async (...args: string[]) => {
    const flags = parseServe("--admission-control=", ...args) as unknown as ServeFlags;
    return (await readApiServerSettings(flags, (text) => warnings.push(text))).admission!;
  };
  t.like(await read("--enable-admission-plugins=AlwaysDeny"), { enabled: ["AlwaysDeny"], disabled: [] });
  t.deepEqual(warnings, []);
  t.deepEqual(chosenPlugins(await read()), []);
  t.regex(warnings.join(), /no admission plugin runs/);
});

test("flags for diagnostics and limits become settings, and /flagz has their values", async (t) => {
  const warnings: string[] = [];
  const read = (...args: string[]) =>
    readApiServerSettings(parseServe(...args) as unknown as ServeFlags, (text) => warnings.push(text));
  const { diagnostics, limits, access, externalHost } = await read(
    ...["--profiling=false", "--enable-logs-handler", "--disabled-metrics=a,b", "--watch-cache=false"],
    ...["--allow-metric-labels=m,code='200,201'", '--allow-metric-labels="n,a=1,2","n,b=3"'],
    ...["--http2-max-streams-per-connection=1000", "--event-ttl=90m", "--audit-log-path=-"],
    ...["--external-hostname=api.example.com", "--advertise-address=192.0.2.7"],
  );
  t.like(diagnostics, { isProfiling: false, logsDirectory: "/var/log" });
  t.deepEqual(diagnostics!.metricsFilter!.allowed.map(Object.values), [
    ["m", "code", ["200", "201"]],
    ["n", "a", ["1", "2"]],
    ["n", "b", ["3"]],
  ]);
  t.like(diagnostics!.flags, {
    "disabled-metrics": "[a,b]",
    "event-ttl": "1h30m0s",
    "http2-max-streams-per-connection": "1000",
    "service-node-port-range": "30000-32767",
    "client-ca-file": "",
    "watch-cache": "false",
  });
  t.deepEqual(
    [limits!.streamsPerConnectionMax, externalHost, access!.audit],
    [1000, "api.example.com", undefined],
  );
  t.regex(warnings.join(), /^no audit events are recorded: --audit-log-path needs --audit-policy-file/);
  await read("--audit-log-path=-", "--api-workers=2");
  t.regex(warnings.join(), /with --api-workers, audit events above 4 KiB can interleave/);
  await t.throwsAsync(read("--allow-metric-labels=m=1"), { message: /"m" must be like metric,label/ });
});

test("the address of the default route's interface comes first", (t) => {
  const at = (...addresses: string[]) =>
    addresses.map((address) => ({ address, family: address.includes(":") ? "IPv6" : "IPv4" }) as never);
  const interfaces = {
    docker0: at("172.17.0.1"),
    wlan0: at("10.8.0.5"),
    eth0: at("fe80::1", "fd00::5", "10.9.0.5"),
  };
  const zeros = "0".repeat(32);
  const tables = {
    IPv4: [
      "Iface Destination Gateway Flags RefCnt Use Metric Mask",
      "docker0 000011AC 00000000 0001 0 0 0 0000FFFF",
      "wlan0 00000000 0100080A 0003 0 0 600 00000000",
      "eth0 00000000 0100090A 0003 0 0 100 00000000",
    ].join("\n"),
    IPv6: `${zeros} 00 ${zeros} 00 ${zeros} 00000400 00000001 00000000 00000003 eth0\n`,
  };
  t.deepEqual(ownAddresses("IPv4", interfaces, tables), ["10.9.0.5", "10.8.0.5", "fd00::5", "172.17.0.1"]);
  t.is(ownAddresses("IPv6", interfaces, tables)[0], "fd00::5");
  t.is(ownAddresses("IPv4", interfaces, { IPv4: "", IPv6: "" })[0], "172.17.0.1");
});

test("a release can be given as a server's gitVersion", (t) => {
  const given = ["1.35.x", "v1.38.0-rc.0", "v1.35.4-gke.100", "v1.36.8+quorate.0.1.0"];
  t.deepEqual(
    given.map((text) => readRelease(text)),
    [35, 38, 35, 36],
  );
  for (const text of ["1.34.0-1.37.0", "1.35.4-", "v1.33.0-rc.0"]) {
    t.throws(() => readRelease(text), { message: /is not supported: use one of/ });
  }
});
