import { seededRandom } from "@quorate/base";
import { ServiceResolver } from "../src/aggregation/service-resolver.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();
const SERVICES = "/api/v1/namespaces/default/services";
const SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";

test("a service leads to its cluster IP, or to an endpoint that is ready", async (t) => {
  const { admin, started } = t.context;
  const make = async (name: string, spec: object) =>
    t.is(
      (await admin.post(SERVICES, { kind: "Service", apiVersion: "v1", metadata: { name }, spec })).status,
      201,
    );
  const ports = [{ name: "https", port: 443, targetPort: 8443 }];
  await make("usual", { ports, clusterIP: "10.0.0.77" });
  await make("headless", { ports, clusterIP: "None" });
  await make("outside", { type: "ExternalName", externalName: "api.example.com" });
  const slice = (name: string, addressType: string, address: string, ready: boolean) => ({
    kind: "EndpointSlice",
    apiVersion: "discovery.k8s.io/v1",
    metadata: { name, labels: { "kubernetes.io/service-name": "usual" } },
    addressType,
    ports: [{ name: "https", port: 8443, protocol: "TCP" }],
    endpoints: [{ addresses: [address], conditions: { ready } }],
  });
  for (const one of [
    slice("a", "IPv4", "10.1.0.1", false),
    slice("b", "IPv4", "10.1.0.2", true),
    slice("c", "IPv6", "fd00::1", true),
  ]) {
    t.is((await admin.post(SLICES, one)).status, 201);
  }
  const addresses = (toEndpoints: boolean) =>
    new ServiceResolver(started.stores, seededRandom(1), toEndpoints);
  const find = (name: string, toEndpoints = false, port = 443) =>
    addresses(toEndpoints).of({ namespace: "default", name, port });
  t.deepEqual(await find("usual"), { host: "10.0.0.77", port: 443 });
  t.deepEqual(await find("outside"), { host: "api.example.com", port: 443 });
  for (let i = 0; i < 5; i++) t.like(await find("usual", true), { host: "10.1.0.2", port: 8443 });
  const refusals: [Promise<unknown>, string][] = [
    [find("none"), 'service "none" not found'],
    [find("usual", false, 80), 'no service port 80 found for service "usual"'],
    [find("headless"), 'cannot route to service with ClusterIP "None"'],
    [find("headless", true), 'no endpoints available for service "headless"'],
    [find("outside", true), 'unsupported service type "ExternalName"'],
  ];
  for (const [found, message] of refusals) await t.throwsAsync(found, { message });
});
