/** The same work by our code and by a library, for libraries.ts. Loading it checks that both agree. */
import { deepStrictEqual } from "node:assert";
import { IncomingMessage, ServerResponse } from "node:http";
import { Socket } from "node:net";
import Router from "@koa/router";
import { ROOT_CONTEXT, trace } from "@opentelemetry/api";
import { ProtobufTraceSerializer } from "@opentelemetry/otlp-transformer";
import { BasicTracerProvider, type ReadableSpan } from "@opentelemetry/sdk-trace-base";
import { ProtoWriter, writeKeyValueFields } from "@quorate/base";
import { Regex } from "@quorate/cel";
import { builtinSchema } from "@quorate/kinds";
import { inKeyOrder, objectJson, parseJson } from "@quorate/object";
import { encodeMessage } from "@quorate/schema";
import { exportRequest, spansOf } from "@quorate/server/spans";
import Koa from "koa";
import protobuf from "protobufjs";
import { RE2JS } from "re2js";

/** What is measured, how often in a round, and one run of it. */
type Job = readonly [name: string, times: number, work: () => unknown];

const { root } = protobuf.parse(`syntax = "proto3";
  message KeyValue { bytes key = 1; int64 createRevision = 2; int64 modRevision = 3;
    int64 version = 4; bytes value = 5; }
  message Range { repeated KeyValue kvs = 2; }
  message Meta { string name = 1; string namespace = 3; string uid = 5; map<string, string> labels = 11; }
  message ConfigMap { Meta metadata = 1; map<string, string> data = 2; }`);

function rangeJobs(): Job[] {
  const kvs = Array.from({ length: 100 }, (_, i) => ({
    ...{ key: Buffer.from(`/registry/pods/default/pod-${i}`), value: Buffer.alloc(256, i), lease: 0n },
    ...{ createRevision: 100_000 + i, modRevision: 200_000 + i, version: 3 },
  }));
  const writer = new ProtoWriter();
  const own = () => {
    for (const kv of kvs) {
      const start = writer.begin(0x12);
      writeKeyValueFields(writer, kv).end(start);
    }
    return writer.take();
  };
  const type = root.lookupType("Range");
  const library = () => type.encode({ kvs }).finish();
  deepStrictEqual(own(), library());
  return [
    ["range of 100 keys, ProtoWriter", 2_000, own],
    ["range of 100 keys, protobufjs", 2_000, library],
  ];
}

function objectJobs(): Job[] {
  const map = (count: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`key-${i + 10}`, `the value of key ${i}`]));
  const metadata = { name: "settings", namespace: "default", uid: crypto.randomUUID(), labels: map(5) };
  const object = { metadata, data: map(20) };
  const schema = builtinSchema();
  const table = schema.typeOf({ group: "", version: "v1", kind: "ConfigMap" });
  const own = () => encodeMessage(table, object, (ref) => schema.resolve(ref));
  const type = root.lookupType("ConfigMap");
  deepStrictEqual(type.decode(own()).toJSON(), object);
  return [
    ["ConfigMap, BackwardWriter", 10_000, own],
    ["ConfigMap, protobufjs", 10_000, () => type.encode(object).finish()],
  ];
}

/** What exact int64 and sorted keys cost an object that has no large integer. */
function jsonJobs(): Job[] {
  const container = (i: number) => ({
    ...{ name: `web-${i}`, image: `example.com/web@sha256:${"0a1b2c3d".repeat(8)}` },
    ...{ ports: [{ containerPort: 8080 + i, protocol: "TCP" }], resources: { limits: { cpu: "500m" } } },
    env: Array.from({ length: 10 }, (_, at) => ({ name: `SETTING_${at}`, value: `${at * 1000}` })),
  });
  const metadata = { name: "web", uid: crypto.randomUUID(), creationTimestamp: "2026-01-02T03:04:05Z" };
  const object = { metadata, spec: { containers: [0, 1, 2].map(container) } };
  const text = objectJson(object);
  deepStrictEqual(parseJson(text), JSON.parse(text));
  return [
    ["parse a pod, parseJson", 10_000, () => parseJson(text)],
    ["parse a pod, JSON.parse", 10_000, () => JSON.parse(text)],
    ["write a pod, objectJson", 10_000, () => objectJson(object)],
    ["write a pod, JSON.stringify", 10_000, () => JSON.stringify(object)],
    ["write a pod with sorted keys", 10_000, () => objectJson(inKeyOrder(object))],
  ];
}

function spanJobs(): Job[] {
  const names = ["identification", "queue", "authorization", "admission", "store"] as const;
  const record = {
    ...{
      auditId: crypto.randomUUID(),
      receivedAt: Date.now(),
      method: "GET",
      uri: "/api/v1/pods",
      verb: "list",
    },
    ...{ code: 200, user: "jane", userAgent: "kubectl", sourceIP: "::1", tookMs: 5, isLongRunning: false },
    ...{ allowedBy: "", stages: names.map((name) => ({ name, ms: 1 })), calls: [], answerBytes: 0 },
  };
  const context = { traceId: "a".repeat(32), spanId: "b".repeat(16), parentId: "" };
  const attributes = {
    ...{ "http.request.method": "GET", "http.target": record.uri, "http.response.status_code": 200 },
    ...{ "user_agent.original": "kubectl", "client.address": "::1", "audit-id": record.auditId },
  };
  const tracer = new BasicTracerProvider().getTracer("quorate");
  const sdkSpans = () => {
    const span = tracer.startSpan("GET", { attributes });
    const parent = trace.setSpan(ROOT_CONTEXT, span);
    const all = [span, ...names.map((name) => tracer.startSpan(name, {}, parent))];
    for (const one of all) one.end();
    return all as unknown as ReadableSpan[];
  };
  const batch = <Span>(ofRequest: () => Span[]) => Array.from({ length: 85 }, ofRequest).flat();
  return [
    [
      "510 spans, own",
      20,
      () =>
        exportRequest(
          {},
          batch(() => spansOf("GET", record, context)),
        ),
    ],
    ["510 spans, OpenTelemetry SDK", 20, () => ProtobufTraceSerializer.serializeRequest(batch(sdkSpans))],
  ];
}

function regexJobs(name: string, times: number, pattern: string, text: string): Job[] {
  const [own, library] = [new Regex(pattern), RE2JS.compile(pattern)];
  deepStrictEqual(own.test(text), library.test(text));
  return [
    [`${name}, own`, times, () => own.test(text)],
    [`${name}, re2js`, times, () => library.test(text)],
  ];
}

/** What koa adds to a handler that does nothing, with as few routes as resources could have. */
function koaJob(): Job {
  const router = new Router();
  for (const prefix of ["/api/:version", "/apis/:group/:version"]) {
    for (const scope of ["/namespaces/:namespace", ""]) {
      router.all(`${prefix}${scope}/:resource{/:name}{/:subresource}`, (ctx) => {
        ctx.respond = false;
      });
    }
  }
  const handle = new Koa().use(router.routes()).callback();
  const socket = new Socket();
  const work = () => {
    const request = new IncomingMessage(socket);
    request.method = "GET";
    request.url = "/api/v1/namespaces/default/pods/web-0";
    const response = new ServerResponse(request);
    return handle(request, response).then(() => socket.removeAllListeners());
  };
  return ["routing a request, koa", 5_000, work];
}

const SUBDOMAIN = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";

/** In pairs, ours first. */
export const jobs: readonly Job[] = [
  ...rangeJobs(),
  ...objectJobs(),
  ...jsonJobs(),
  ...spanJobs(),
  ["compile a DNS subdomain pattern, own", 300, () => new Regex(SUBDOMAIN)],
  ["compile a DNS subdomain pattern, re2js", 300, () => RE2JS.compile(SUBDOMAIN)],
  ...regexJobs("match a DNS subdomain", 10_000, SUBDOMAIN, "web-0.frontend.default.svc.cluster.local"),
  ...regexJobs("match 100 KB of base64", 3, "^[A-Za-z0-9+/]*={0,2}$", "QUJD".repeat(25_000)),
  ...regexJobs("search 100 KB", 3, "[a-z]+@[a-z]+\\.(com|org)", "some words @ here ".repeat(5_556)),
  koaJob(),
];
