/**
 * A cluster at work, and one client that lists all there is again and again, or writes hundreds of objects
 * at a time. That writer is the admin, whom APF exempts; everybody else has a name of their own.
 */
import type { ApiRequest } from "../client/api-client.ts";
import { pause } from "../pause.ts";
import { type ApiContext, type ApiWorkload, inParallel, type Recorder } from "../workload.ts";
import { untilTimeIsOver } from "./beside.ts";
import { configMapPath } from "./config-map.ts";
import { fill } from "./request-workload.ts";

const RBAC = "rbac.authorization.k8s.io";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
const GROUP = "bench:workers";
const NODES = "system:nodes";
const WORKERS = 20;
const TOO_MANY = 429;
/** As client-go does where it is told to come back in a second. */
const RETRY_MS = 1_000;

/** They may do what they do. */
async function letIn({ api }: ApiContext): Promise<void> {
  const body = JSON.stringify({
    kind: "ClusterRoleBinding",
    apiVersion: `${RBAC}/v1`,
    metadata: { name: "bench-workers" },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [GROUP, NODES].map((name) => ({ apiGroup: RBAC, kind: "Group", name })),
  });
  await api.expect({ method: "POST", path: `/apis/${RBAC}/v1/clusterrolebindings`, body }, 201, 409);
}

const nodeName = (index: number) => `bench-node-${index}`;

/** In microseconds, as leases have it. */
function now(): string {
  return new Date().toISOString().replace("Z", "000Z");
}

function lease(index: number): string {
  return JSON.stringify({
    kind: "Lease",
    apiVersion: "coordination.k8s.io/v1",
    metadata: { name: nodeName(index), namespace: "kube-node-lease" },
    spec: {
      holderIdentity: nodeName(index),
      leaseDurationSeconds: 40,
      renewTime: now(),
    },
  });
}

const container = (name: string) => ({
  name,
  image: "example.com/app:1",
  env: Array.from({ length: 8 }, (_, i) => ({ name: `SETTING_${i}`, value: `value-${i}` })),
  resources: { requests: { cpu: "100m", memory: "128Mi" } },
  readinessProbe: { httpGet: { path: "/ready", port: 8080 } },
});

const DEPLOYMENT = JSON.stringify({
  kind: "Deployment",
  apiVersion: "apps/v1",
  metadata: { generateName: "app-" },
  spec: {
    selector: { matchLabels: { app: "flood" } },
    template: {
      metadata: { labels: { app: "flood" } },
      spec: { containers: ["app", "proxy"].map(container) },
    },
  },
});

/** Clients that each send a request every so often, however long the last one took. */
interface Paced {
  readonly clients: number;
  readonly everyMs: number;
  request(client: number, turn: number): ApiRequest;
}

async function paced(context: ApiContext, recorder: Recorder, { clients, everyMs, request }: Paced) {
  await recorder.start();
  const end = performance.now() + (context.parameters["seconds"] ?? 1) * 1000;
  let longestGapMs = 0;
  const go = async (client: number): Promise<void> => {
    await pause((client / clients) * everyMs);
    let servedAt = performance.now();
    for (let turn = 0; performance.now() < end; turn++) {
      const started = performance.now();
      const { status } = await context.api.send(request(client, turn)).catch(() => ({ status: 0 }));
      const ended = performance.now();
      if (status === 200) {
        recorder.samples.add(ended - started, performance.timeOrigin + ended);
        longestGapMs = Math.max(longestGapMs, ended - servedAt);
        servedAt = ended;
      } else recorder.failed(String(status));
      await pause(Math.max(0, everyMs - (ended - started)));
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, client) => go(client)));
  recorder.fact("longestGapMs", longestGapMs);
}

const heading = { unit: "request", surfaces: ["api"], concurrency: 1, members: [1], clientsMax: 1 } as const;

/** Not run by themselves. */
export const floodWorkloads: readonly ApiWorkload[] = [
  {
    ...heading,
    name: "heartbeats",
    title: "nodes that renew their leases",
    prepare: async (context) => {
      await letIn(context);
      await inParallel(context.parameters["nodes"] ?? 1, 8, async (index) => {
        await context.api.expect({ method: "POST", path: LEASES, body: lease(index) }, 201, 409);
      });
    },
    run: (context, recorder) =>
      paced(context, recorder, {
        clients: context.parameters["nodes"] ?? 1,
        everyMs: 1_000,
        request: (node) => ({
          method: "PATCH",
          path: `${LEASES}/${nodeName(node)}`,
          body: JSON.stringify({ spec: { renewTime: now() } }),
          contentType: "application/merge-patch+json",
          user: { name: `system:node:${nodeName(node)}`, group: NODES },
        }),
      }),
  },
  {
    ...heading,
    name: "small-requests",
    title: "people and controllers that read or write an object now and then",
    prepare: (context) => fill(context, WORKERS),
    run: (context, recorder) =>
      paced(context, recorder, {
        clients: WORKERS,
        everyMs: 100,
        request: (worker, turn) => ({
          path: configMapPath(context.namespace, `cm-${worker}`),
          user: { name: `bench-worker-${worker}`, group: GROUP },
          ...(turn % 2 === 0
            ? { method: "GET" }
            : {
                method: "PATCH",
                body: JSON.stringify({ data: { turn: String(turn) } }),
                contentType: "application/merge-patch+json",
              }),
        }),
      }),
  },
  {
    ...heading,
    name: "one-clients-flood",
    title: "one client with many lists at a time",
    connections: 8,
    prepare: (context) => fill(context, context.parameters["objects"] ?? 1),
    run: (context, recorder) =>
      untilTimeIsOver(context, recorder, context.parameters["lists"] ?? 1, async () => {
        const user = { name: "bench-flood", group: GROUP };
        const answer = await context.api.send({
          method: "GET",
          path: configMapPath(context.namespace),
          user,
        });
        if (answer.status === TOO_MANY) await pause(RETRY_MS);
        return answer;
      }),
  },
  {
    ...heading,
    name: "write-flood",
    title: "the admin with many creates at a time",
    connections: 8,
    prepare: (context) => fill(context, 1),
    run: (context, recorder) =>
      untilTimeIsOver(context, recorder, context.parameters["writes"] ?? 1, () =>
        context.api.send({
          method: "POST",
          path: `/apis/apps/v1/namespaces/${context.namespace}/deployments`,
          body: DEPLOYMENT,
        }),
      ),
  },
];
