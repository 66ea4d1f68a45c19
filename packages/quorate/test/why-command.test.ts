import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ApiClient } from "@quorate/client/api-client";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import { startControlPlane } from "@quorate/testing/control-plane";
import test from "ava";
import { renderRequest, renderRequests, type ServedRequest } from "../src/commands/why/render-request.ts";
import { runCommand } from "./support/run-command.ts";

const REQUEST: ServedRequest = {
  member: "m1",
  auditId: "a1",
  receivedAt: Date.UTC(2026, 0, 1),
  method: "POST",
  uri: "/api/v1/pods",
  verb: "create",
  code: 201,
  user: "jane\x1b[2J",
  userAgent: "kubectl",
  sourceIP: "127.0.0.1",
  tookMs: 600,
  isLongRunning: false,
  stages: [
    { name: "queue", ms: 100 },
    { name: "admission", ms: 400 },
    { name: "store", ms: 100 },
  ],
  calls: [{ kind: "webhook", name: "slow.example.com", startMs: 101, ms: 398 }],
  commit: { raftMs: 90, syncMs: 20, applyMs: 0.5 },
  allowedBy: 'RBAC: allowed by RoleBinding "dev/dev"',
  answerBytes: 10,
};

test("a request is shown with all that it waited for, and moves nobody's cursor", (t) => {
  const text = renderRequest(REQUEST);
  t.regex(text, /^POST \/api\/v1\/pods: 201 after 600 ms\n/);
  t.regex(text, /^ {2}allowed by {2}RBAC: allowed by RoleBinding "dev\/dev"$/m);
  t.regex(text, /^ {2}admission +400 ms {2}#{20}\n {4}webhook slow\.example\.com: 398 ms, from 101 ms on$/m);
  t.regex(text, /^ {4}until a majority had it on disk: 90\.0 ms; this member's own disk: 20\.0 ms$/m);
  t.regex(text, /jane\\x1b\[2J/);
  t.regex(
    renderRequests([REQUEST]),
    /600 ms +admission, 400 ms +201 +jane\\x1b\[2J +POST \/api\/v1\/pods +a1$/m,
  );
});

test("the command finds a request by its audit id, or says how one is kept", async (t) => {
  await using plane = await startControlPlane();
  const folder = await mkdtemp(join(tmpdir(), "quorate-why-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, "kubeconfig");
  await plane.writeKubeconfig(file);
  const client = new ApiClient(await readKubeconfig("--kubeconfig", file));
  t.teardown(() => client.close());
  const headers = { "audit-id": "why-of-this", "x-quorate-why": "1" };
  const answer = await client.request({ path: "/api/v1/namespaces", headers }, new AbortController().signal);
  t.is(answer.status, 200);
  const found = await runCommand(["why", "why-of-this", `--kubeconfig=${file}`]);
  t.is(found.code, 0, found.stderr);
  t.regex(found.stdout, /^GET \/api\/v1\/namespaces: 200 after /);
  t.regex(found.stdout, /^ {2}reading the watch cache +\d/m);
  const missing = await runCommand(["why", "another", `--kubeconfig=${file}`]);
  t.is(missing.code, 1);
  t.regex(missing.stderr, /no member keeps a request with the audit id "another".*X-Quorate-Why/);
});
