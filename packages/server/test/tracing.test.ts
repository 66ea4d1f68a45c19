import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type Http2Server } from "node:http2";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { collectorOf, readTracingSettings } from "../src/configuration/tracing-configuration.ts";
import { openTracing } from "../src/tracing/open-tracing.ts";
import { SpanSampler } from "../src/tracing/span-sampler.ts";

type Field = readonly [id: number, value: Buffer | bigint];

/** The fields of a protobuf message. */
function fieldsOf(bytes: Buffer): Field[] {
  const fields: Field[] = [];
  let at = 0;
  const varint = () => {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = bytes[at++]!;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
  };
  while (at < bytes.length) {
    const tag = varint();
    const kind = tag & 7;
    if (kind === 0) fields.push([tag >>> 3, BigInt(varint())]);
    else if (kind === 1) {
      fields.push([tag >>> 3, bytes.readBigUInt64LE(at)]);
      at += 8;
    } else {
      const length = varint();
      fields.push([tag >>> 3, bytes.subarray(at, at + length)]);
      at += length;
    }
  }
  return fields;
}

function all(bytes: Buffer, ...path: readonly number[]): Buffer[] {
  return path.reduce(
    (messages, id) =>
      messages.flatMap((one) =>
        fieldsOf(one).flatMap(([field, value]) => (field === id ? [value as Buffer] : [])),
      ),
    [bytes],
  );
}

/** A collector on loopback; gives the message of the next call. */
async function collector(t: { teardown(end: () => void): void }): Promise<[Http2Server, Promise<Buffer>]> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  const called = once(server, "stream").then(async ([stream]) => {
    const chunks: Buffer[] = [];
    for await (const chunk of stream) chunks.push(chunk as Buffer);
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.end(Buffer.alloc(5)); // an empty response message
    return Buffer.concat(chunks);
  });
  return [server, called];
}

test("a collector gets a span for the request and one for each part of it", async (t) => {
  const [server, called] = await collector(t);
  const { port } = server.address() as AddressInfo;
  const logged: string[] = [];
  const log = (_level: string, text: string) => void logged.push(text);
  const tracer = openTracing(
    { collector: { host: "127.0.0.1", port }, samplesPerMillion: 1_000_000 },
    "s1",
    log,
  );
  const trace = tracer.begin(undefined, false)!;
  const record = {
    ...{ auditId: "a1", receivedAt: 1_000, method: "GET", uri: "/api/v1/pods", verb: "list", code: 200 },
    ...{ user: "jane", userAgent: "", sourceIP: "", tookMs: 3, isLongRunning: false, allowedBy: "" },
    stages: [
      { name: "admission" as const, ms: 1 },
      { name: "store" as const, ms: 2 },
    ],
    calls: [{ kind: "webhook" as const, name: "a.org", startMs: 0, ms: 1 }],
    answerBytes: 5,
  };
  tracer.ended("GET /api/v1/pods", record, trace);
  await tracer.close();
  const message = await called;
  t.is(message.readUInt32BE(1), message.length - 5);
  const spans = all(message.subarray(5), 1, 2, 2);
  const names = spans.map((span) => all(span, 5).toString());
  t.deepEqual(names, ["GET /api/v1/pods", "admission", "store", "webhook a.org"]);
  const [root, admission, store, webhook] = spans as [Buffer, Buffer, Buffer, Buffer];
  t.is(all(root, 2)[0]!.toString("hex"), trace.spanId);
  t.deepEqual(all(store, 4), all(root, 2), "parts belong to the request");
  t.deepEqual(all(webhook, 4), all(admission, 2), "a webhook belongs to admission");
  t.is(fieldsOf(store).find(([id]) => id === 7)![1], 1_001_000_000n);
  t.true(root.includes("a1"));
  t.deepEqual(logged, []);
});

test("chance chooses, and the word of trusted clients", (t) => {
  const parent = (flags: string) => `00-${"a".repeat(32)}-${"b".repeat(16)}-${flags}`;
  const never = new SpanSampler(0);
  t.is(never.begin(undefined, true), undefined);
  t.is(never.begin(parent("01"), false), undefined, "strangers can't choose");
  t.like(never.begin(parent("01"), true), { traceId: "a".repeat(32), parentId: "b".repeat(16) });
  const always = new SpanSampler(1_000_000);
  t.is(always.begin(parent("00"), true), undefined);
  t.like(always.begin(parent("00"), false), { parentId: "", link: { spanId: "b".repeat(16) } });
  t.is(always.begin(`00-${"0".repeat(32)}-${"b".repeat(16)}-01`, true)!.parentId, "");
});

test("the file says where traces go, or what is wrong with it", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-tracing-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, "tracing.yaml");
  const read = async (text: string, version = "v1beta1") => {
    await writeFile(
      file,
      `kind: TracingConfiguration\napiVersion: apiserver.config.k8s.io/${version}\n${text}`,
    );
    return readTracingSettings(file);
  };
  t.deepEqual(await read(""), { collector: { host: "localhost", port: 4317 }, samplesPerMillion: 0 });
  t.is((await read("samplingRatePerMillion: 100", "v1alpha1")).samplesPerMillion, 100);
  const refuse = (text: string, message: RegExp, version?: string) =>
    t.throwsAsync(read(text, version), { code: "BAD_FLAGS", message });
  await refuse("samplingRatePerMillion: 1000001", /samplingRatePerMillion 1000001 must be/);
  await refuse("endpoint: http://localhost:4317", /endpoint "http.*without http/);
  await refuse("sampling: 1", /unknown field "sampling"/);
  await refuse("", /apiVersion apiserver\.config\.k8s\.io\/v1/, "v2");
  t.deepEqual(collectorOf("dns:///otel.example.com:1"), { host: "otel.example.com", port: 1 });
  t.deepEqual(collectorOf("unix:///run/otel.sock"), { path: "/run/otel.sock" });
  t.deepEqual(collectorOf("[::1]:4317"), { host: "::1", port: 4317 });
});
