import { silent } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { StatusWriter } from "../src/pods/status-writer.ts";

const STATUS = { conditions: [{ type: "Ready", status: "True" }] };

/** A pod of which `manager` has set a condition. */
function podOf(manager: string, type = "Ready"): KubernetesObject {
  const fieldsV1 = { "f:status": { "f:conditions": { [`k:{"type":"${type}"}`]: { "f:status": {} } } } };
  return { metadata: { managedFields: [{ manager, fieldsV1 }] } } as unknown as KubernetesObject;
}

/** `during` runs within each request, which has this number. */
function open(during: (count: number) => void = () => {}) {
  const sent: unknown[] = [];
  const call = async (_method: string, _path: string, { status }: { status: unknown }) => {
    during(sent.push(status));
    return podOf("kubelet");
  };
  const api = { call } as unknown as ApiClient;
  return { sent, writer: new StatusWriter({ api, log: silent, path: "/p", uid: "u", status: () => STATUS }) };
}

test("a status is written again only after kube-controller-manager's Ready=False", async (t) => {
  const { sent, writer } = open();
  await writer.write();
  await writer.reconcile(podOf("kubelet"));
  await writer.reconcile(podOf("kubectl-patch"));
  await writer.reconcile(podOf("kube-controller-manager", "DisruptionTarget"));
  t.is(sent.length, 1);
  await writer.reconcile(podOf("kube-controller-manager"));
  await writer.reconcile(podOf("kubelet"));
  t.deepEqual(sent, [STATUS, STATUS]);
});

test("a mark that is seen during a write is undone too", async (t) => {
  const { sent, writer } = open((count) => {
    if (count === 1) void writer.reconcile(podOf("kube-controller-manager"));
  });
  await writer.write();
  t.is(sent.length, 2);
});

test("a write that undoes a mark is retried", async (t) => {
  // The writer's pause does not keep the process alive.
  const alive = setInterval(() => {}, 1_000);
  t.teardown(() => clearInterval(alive));
  const { sent, writer } = open((count) => {
    if (count === 2) throw new Error("connection refused");
  });
  await writer.write();
  await writer.reconcile(podOf("kube-controller-manager"));
  t.is(sent.length, 3);
});
