/**
 * What bytes through a tunnel cost the API server: port forwarding of many megabytes, down and up, between
 * a client and a kubelet that do nothing else.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { requestUpgrade, SpdyConnection, type SpdyStream } from "@quorate/streams";
import { usageOf } from "../process-tree.ts";
import { median } from "../statistics.ts";
import type { Target } from "../target.ts";
import type { Experiment, Finding, Lab } from "./experiment.ts";

const MEGABYTE = 1_000_000;
const MEGABYTES = { smoke: 20, full: 1_000 };
const ROUNDS = { smoke: 1, full: 3 };
const PIECE = Buffer.alloc(64 * 1024, 1);
const KUBELET = fileURLToPath(new URL("./tunnel-kubelet.ts", import.meta.url));
const PODS = "/api/v1/namespaces/default/pods";

function call(target: Target, method: string, path: string, body: unknown): Promise<void> {
  const { ca, cert, key } = target.credentials;
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  return new Promise((resolve, reject) => {
    const url = new URL(path, target.endpoints[0]);
    const asked = request(
      url,
      { method, ca, cert, key, headers: { "content-type": type } },
      async (answer) => {
        const said = await text(answer);
        if ((answer.statusCode ?? 0) < 300) resolve();
        else reject(new Error(`${method} ${path}: ${said}`));
      },
    );
    asked.on("error", reject);
    asked.end(JSON.stringify(body));
  });
}

/** A node whose kubelet listens there, and a pod on it. */
async function prepare(target: Target, port: number): Promise<void> {
  await call(target, "POST", "/api/v1/nodes", {
    kind: "Node",
    apiVersion: "v1",
    metadata: { name: "tunnel" },
  });
  const status = {
    addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
  };
  await call(target, "PATCH", "/api/v1/nodes/tunnel/status", { status });
  const spec = { nodeName: "tunnel", containers: [{ name: "main", image: "none" }] };
  await call(target, "POST", PODS, { kind: "Pod", apiVersion: "v1", metadata: { name: "tunnel" }, spec });
}

async function openPort(target: Target, port: string): Promise<[SpdyConnection, SpdyStream]> {
  const { hostname, port: apiPort } = new URL(target.endpoints[0]!);
  const { ca, cert, key } = target.credentials;
  const headers = {
    connection: "Upgrade",
    upgrade: "SPDY/3.1",
    "x-stream-protocol-version": "portforward.k8s.io",
  };
  const path = `${PODS}/tunnel/portforward`;
  const answer = await requestUpgrade({
    hostname,
    port: apiPort,
    method: "POST",
    path,
    headers,
    ca,
    cert,
    key,
  });
  if (!answer.isAgreed) throw new Error(`no tunnel: ${await text(answer.response)}`);
  const connection = new SpdyConnection(answer.socket, { isServer: false });
  const names = { port, requestid: "1" };
  (await connection.open({ ...names, streamtype: "error" })).end();
  return [connection, await connection.open({ ...names, streamtype: "data" })];
}

async function down(stream: SpdyStream, bytes: number): Promise<void> {
  let seen = 0;
  for await (const piece of stream) {
    seen += (piece as Buffer).length;
    if (seen >= bytes) return;
  }
  throw new Error(`only ${seen} bytes came`);
}

async function up(stream: SpdyStream, bytes: number): Promise<void> {
  let sent = 0;
  for (; sent < bytes; sent += PIECE.length) if (!stream.write(PIECE)) await once(stream, "drain");
  stream.end();
  const counted = await text(stream);
  if (Number(counted) !== sent) throw new Error(`${counted} of ${sent} bytes came`);
}

async function measureSide(lab: Lab, target: Target, port: number): Promise<Finding[]> {
  await prepare(target, port);
  const bytes = Math.ceil(MEGABYTES[lab.size] * lab.options.share) * MEGABYTE;
  const findings: Finding[] = [];
  for (const [name, way, to] of [
    ["down", down, "1"],
    ["up", up, "2"],
  ] as const) {
    const rates: number[] = [];
    const costs: number[] = [];
    for (let round = 0; round < ROUNDS[lab.size]; round++) {
      lab.note(`${bytes / MEGABYTE} MB ${name}`);
      const [connection, stream] = await openPort(target, to);
      const before = usageOf(target.pids).cpuMs;
      const started = performance.now();
      await way(stream, bytes);
      rates.push(bytes / MEGABYTE / ((performance.now() - started) / 1000));
      costs.push((usageOf(target.pids).cpuMs - before) / (bytes / 1e9) / 1000);
      connection.close();
    }
    const of = { experiment: "tunnels", side: target.name };
    findings.push({ ...of, name: `port-forward ${name}`, value: median(rates), unit: "MB/s" });
    findings.push({ ...of, name: `port-forward ${name}, server CPU a GB`, value: median(costs), unit: "s" });
  }
  return findings;
}

async function run(lab: Lab): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const side of lab.starter.sidesOf("api")) {
    const target = await lab.starter.start({ side, surface: "api", members: 1 });
    const folder = await mkdtemp(join(tmpdir(), "quorate-tunnels-"));
    const files = [join(folder, "cert"), join(folder, "key")] as const;
    // Nobody checks it: the API servers know no authority of kubelets.
    await writeFile(files[0], target.credentials.cert);
    await writeFile(files[1], target.credentials.key);
    const kubelet = fork(KUBELET, files);
    try {
      const [port] = (await once(kubelet, "message")) as [number];
      findings.push(...(await measureSide(lab, target, port)));
    } finally {
      kubelet.kill();
      await target.stop();
      await rm(folder, { recursive: true, force: true });
    }
  }
  return findings;
}

/** Megabytes through port forwarding. */
export const tunnels: Experiment = {
  name: "tunnels",
  title: "what bytes through a tunnel cost",
  run,
};
