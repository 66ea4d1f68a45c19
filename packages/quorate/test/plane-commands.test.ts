import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { readFaultOrder } from "@quorate/testing/fault-order";
import test, { type ExecutionContext } from "ava";
import { ApiError, type ControlPlane, startControlPlane } from "../src/index.ts";

const COMMAND = fileURLToPath(new URL("../bin/quorate.mjs", import.meta.url));
const MAP = { apiVersion: "v1", kind: "ConfigMap" };

/** Runs `quorate` as the command of `quorate test-env` would. */
async function besides(t: ExecutionContext, plane: ControlPlane) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-plane-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const kubeconfig = join(folder, "kubeconfig");
  await plane.writeKubeconfig(kubeconfig);
  const env = { ...process.env, KUBECONFIG: kubeconfig };
  return async (...args: string[]) =>
    (await promisify(execFile)(process.execPath, [COMMAND, ...args], { env })).stdout;
}

test("faults are ordered, shown and taken back by the command", async (t) => {
  await using plane = await startControlPlane();
  const quorate = await besides(t, plane);
  const { client } = plane;
  await client.create({ ...MAP, metadata: { name: "a" } });
  await quorate("fault", "conflict", "--resource", "configmaps", "--times", "1");
  const refused = client.patch({ ...MAP, name: "a" }, { data: { k: "v" } });
  t.is((await t.throwsAsync(refused, { instanceOf: ApiError })).reason, "Conflict");
  t.regex(await quorate("fault"), /^conflict {2}patch default\/configmaps\/a {2}/);
  await quorate("fault", "unavailable", "--verbs", "get");
  await quorate("fault", "--clear");
  await client.get({ ...MAP, name: "a" });
  t.is(await quorate("fault"), "");
  await t.throwsAsync(quorate("fault", "conflict", "--verbs", "list"), { message: /a list never meets/ });
  await t.throwsAsync(quorate("fault", "--times", "1"), { message: /say which fault/ });
});

test("the plane settles and goes back to its beginning by command", async (t) => {
  await using plane = await startControlPlane();
  const quorate = await besides(t, plane);
  await plane.client.create({ ...MAP, metadata: { name: "a" } });
  await quorate("plane", "settled");
  await quorate("plane", "reset");
  t.is(await plane.client.find({ ...MAP, name: "a" }), undefined);
});

test("an order that makes no sense is rejected, naming the field", async (t) => {
  const refusals = {
    '{"fault":"fire"}': /fault must be one of conflict/,
    '{"fault":"delay","ms":"1s"}': /ms must be a number/,
    '{"fault":"delay","chance":2}': /chance must be a number from 0 to 1/,
    '{"fault":"delay","who":"me"}': /who: there is no such field/,
    fire: /not JSON/,
    "[]": /fault must be one of/,
  };
  for (const [text, message] of Object.entries(refusals)) t.throws(() => readFaultOrder(text), { message });
  await using plane = await startControlPlane();
  const sent = plane.client.request("POST", "/test-plane/faults", { fault: "fire" });
  t.is((await t.throwsAsync(sent, { instanceOf: ApiError })).code, 400);
});
