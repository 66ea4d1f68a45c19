import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { readEgressSettings } from "../src/configuration/egress-configuration.ts";

const HEAD = "apiVersion: apiserver.k8s.io/v1beta1\nkind: EgressSelectorConfiguration\n";

async function read(t: ExecutionContext, text: string) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-egress-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, "egress.yaml");
  await writeFile(file, text);
  return readEgressSettings(file);
}

const cluster = (connection: string) =>
  `${HEAD}egressSelections: [{name: cluster, connection: ${connection}}]`;

test("the proxy to the cluster is read, whatever it is asked by", async (t) => {
  t.is(await read(t, cluster("{proxyProtocol: Direct}")), undefined);
  const uds = "transport: {uds: {udsName: /run/k.sock}}";
  t.deepEqual(await read(t, cluster(`{proxyProtocol: GRPC, ${uds}}`)), {
    protocol: "GRPC",
    at: { path: "/run/k.sock" },
  });
  const tcp = 'transport: {tcp: {url: "http://[::1]:8131"}}';
  t.deepEqual(await read(t, cluster(`{proxyProtocol: HTTPConnect, ${tcp}}`)), {
    protocol: "HTTPConnect",
    at: { host: "::1", port: 8131 },
  });
});

test("what is wrong with it is said with its field", async (t) => {
  for (const [text, why] of [
    ["kind: Other", /kind must be/],
    [`${HEAD}egressSelections: [{name: moon}]`, /egressSelections\[0\]\.name "moon" is none of/],
    [cluster("{proxyProtocol: SOCKS}"), /connection\.proxyProtocol "SOCKS" is none of/],
    [cluster("{proxyProtocol: Direct, transport: {}}"), /transport must be absent/],
    [cluster("{proxyProtocol: GRPC}"), /transport\.uds must be set/],
    [cluster("{proxyProtocol: HTTPConnect}"), /one of tcp and uds/],
    [
      cluster('{proxyProtocol: HTTPConnect, transport: {tcp: {url: "ftp://x"}}}'),
      /tcp\.url "ftp:\/\/x" must/,
    ],
    [
      cluster('{proxyProtocol: HTTPConnect, transport: {tcp: {url: "https://x"}}}'),
      /clientCert must name a file/,
    ],
    [`${HEAD}egressSelections: [{name: etcd, connection: {proxyProtocol: GRPC}}]`, /etcd must be Direct/],
  ] as const) {
    await t.throwsAsync(read(t, text), { code: "BAD_FLAGS", message: why });
  }
});
