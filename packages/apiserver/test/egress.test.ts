import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer as createTlsServer } from "node:tls";
import { Server as GrpcServer, ServerCredentials, type ServerDuplexStream } from "@grpc/grpc-js";
import test, { type ExecutionContext } from "ava";
import { egressConnect } from "../src/egress/egress-connect.ts";
import type { EgressSettings } from "../src/egress/egress-settings.ts";
import { PACKET, type Packet, packet, readPacket } from "../src/egress/konnectivity-packets.ts";
import { Dialler } from "../src/proxy/backend-address.ts";
import { ApiClient } from "./support/api-client.ts";
import { issueCa, issueCertificate } from "./support/certificates.ts";
import { startFakeKubelet } from "./support/fake-kubelet.ts";
import { PODS } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";

const NODE_ADDRESS = "10.99.0.1";

/** Knows where the node's address leads, and no other. */
function reach(target: string, port: number): Socket | undefined {
  return target === `${NODE_ADDRESS}:${port}` ? connect(port, "127.0.0.1") : undefined;
}

/** Reads a pod's log from a kubelet that only the proxy can reach. */
async function readsLog(t: ExecutionContext, open: (port: number) => Promise<EgressSettings>): Promise<void> {
  const other = await startTestServer();
  const kubelet = await startFakeKubelet(other.serving, other.ca, []);
  const started = await startTestServer({ egress: await open(kubelet.port) });
  const admin = new ApiClient(started.server.url, started.ca, started.admin);
  t.teardown(async () => {
    admin.close();
    kubelet.close();
    await Promise.all([started.close(), other.close()]);
  });
  for (const [name, port] of [
    ["near", kubelet.port],
    ["far", 1],
  ] as const) {
    await admin.post("/api/v1/nodes", { kind: "Node", apiVersion: "v1", metadata: { name } });
    const addresses = [{ type: "InternalIP", address: NODE_ADDRESS }];
    const status = { addresses, daemonEndpoints: { kubeletEndpoint: { Port: port } } };
    await admin.patch(`/api/v1/nodes/${name}/status`, "merge", { status });
    const spec = { nodeName: name, containers: [{ name: "main", image: "i" }] };
    await admin.post(PODS, { kind: "Pod", apiVersion: "v1", metadata: { name }, spec });
  }
  t.is((await admin.get(`${PODS}/near/log`)).text, "said to /containerLogs/default/near/main\n");
  const lost = await admin.get(`${PODS}/far/log`);
  t.is(lost.status, 500);
  t.regex(lost.json.message, /proxy error|no such target/);
}

async function listening(t: ExecutionContext, server: Server, at: string | number): Promise<Server> {
  server.listen(at as string);
  await once(server, "listening");
  t.teardown(() => server.close());
  return server;
}

async function socketPath(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-egress-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  return join(folder, "proxy.sock");
}

function connectProxy(port: number): Server {
  const proxy = createHttpServer();
  proxy.on("connect", (request, client) => {
    const target = reach(request.url!, port);
    if (target === undefined) return client.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    client.pipe(target).pipe(client);
    client.on("error", () => target.destroy());
  });
  return proxy;
}

test("nodes are reached through a proxy that knows CONNECT, over TCP", (t) =>
  readsLog(t, async (port) => {
    const proxy = await listening(t, connectProxy(port), 0);
    const at = { host: "127.0.0.1", port: (proxy.address() as AddressInfo).port };
    return { protocol: "HTTPConnect", at };
  }));

test("nodes are reached through a proxy that knows CONNECT, over a socket", (t) =>
  readsLog(t, async (port) => {
    const path = await socketPath(t);
    await listening(t, connectProxy(port), path);
    return { protocol: "HTTPConnect", at: { path } };
  }));

async function grpcProxy(t: ExecutionContext, port: number): Promise<EgressSettings> {
  const path = await socketPath(t);
  const proxy = new GrpcServer();
  const serve = (call: ServerDuplexStream<Packet, Buffer>) => {
    let target: Socket | undefined;
    call.on("data", ({ type, fields }: Packet) => {
      if (type === PACKET.DIAL_REQ) {
        const random = [3, Number(fields.get(3))] as const;
        target = reach(String(fields.get(2)), port);
        target?.on("data", (data) =>
          call.write(
            packet(PACKET.DATA, [
              [1, 7],
              [3, data],
            ]),
          ),
        );
        target?.on("error", () => {}).on("end", () => call.write(packet(PACKET.CLOSE_RSP, [[2, 7]])));
        call.write(packet(PACKET.DIAL_RSP, [target ? [2, 7] : [1, "no such target"], random]));
      } else if (type === PACKET.DATA) target?.write(fields.get(3) as Buffer);
      else if (type === PACKET.CLOSE_REQ) call.write(packet(PACKET.CLOSE_RSP, [[2, 7]]), () => call.end());
    });
    call.on("error", () => {});
    call.on("cancelled", () => target?.destroy());
  };
  proxy.register("/ProxyService/Proxy", serve, (bytes: Buffer) => bytes, readPacket, "bidi");
  await new Promise((bound) => proxy.bindAsync(`unix:${path}`, ServerCredentials.createInsecure(), bound));
  t.teardown(() => proxy.forceShutdown());
  return { protocol: "GRPC", at: { path } };
}

test("nodes are reached through konnectivity's gRPC", (t) => readsLog(t, (port) => grpcProxy(t, port)));

test("a slow reader gets a node's last bytes through gRPC, and then the connection closes", async (t) => {
  const { cert, key } = await issueCertificate(await issueCa("nodes"), "CN=node");
  const node = await listening(
    t,
    createTlsServer({ cert, key }, (socket) => socket.end("last words")),
    0,
  );
  const { port } = node.address() as AddressInfo;
  const transport = await egressConnect(await grpcProxy(t, port))!(NODE_ADDRESS, port);
  const [ended, closed] = [once(transport, "end"), once(transport, "close")];
  const tls = { skipsVerification: true };
  const socket = await new Dialler({ host: NODE_ADDRESS, port, tls, connect: async () => transport }).dial(
    [],
  );
  await ended;
  // A transport that closes by itself does so before the reader comes.
  if (!transport.allowHalfOpen) await closed;
  let heard = "";
  socket.on("data", (piece) => {
    heard += piece;
  });
  await closed;
  t.is(heard, "last words");
});
