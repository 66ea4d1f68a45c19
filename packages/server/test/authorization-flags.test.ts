import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import {
  type AuthorizationFlags,
  authorizationSource,
  readAuthorizationSettings,
} from "../src/flags/authorization-flags.ts";

const KUBECONFIG = `
clusters: [{name: a, cluster: {server: "https://127.0.0.1:1/authorize"}}]
users: [{name: a, user: {token: t}}]
contexts: [{name: a, context: {cluster: a, user: a}}]
current-context: a
`;
const HEAD = "apiVersion: apiserver.config.k8s.io/v1beta1\nkind: AuthorizationConfiguration\nauthorizers:\n";

test("flags that don't go together are rejected in kube-apiserver's words", async (t) => {
  const refusalOf = async (flags: AuthorizationFlags): Promise<string> =>
    (await t.throwsAsync(readAuthorizationSettings(flags), { code: "BAD_FLAGS" }))!.message;
  t.regex(await refusalOf({ authorizationMode: ["Foo"] }), /^authorization-mode "Foo" is not a valid mode/);
  const twice = await refusalOf({ authorizationMode: ["RBAC", "RBAC"] });
  t.is(twice, 'authorization-mode ["RBAC" "RBAC"] has mode specified more than once');
  t.regex(await refusalOf({ authorizationMode: ["ABAC"] }), /authorization policy file not passed/);
  t.regex(await refusalOf({ authorizationMode: ["Webhook"] }), /authorization config file not passed/);
  t.regex(await refusalOf({ authorizationPolicyFile: "a" }), /without mode ABAC$/);
  const both = { authorizationConfig: "a", authorizationMode: ["RBAC"] };
  t.regex(await refusalOf(both), /^--authorization-config can not be specified when --authorization-mode/);
  t.is(await readAuthorizationSettings({}), undefined);
});

test("a configuration names authorizers in their order, and keeps those that it began with", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-authorization-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const [file, kubeConfigFile] = [join(folder, "authorization.yaml"), join(folder, "hook.kubeconfig")];
  await writeFile(kubeConfigFile, KUBECONFIG);
  const webhook = {
    ...{ timeout: "3s", subjectAccessReviewVersion: "v1", failurePolicy: "Deny" },
    ...{ unauthorizedTTL: "5s", cacheAuthorizedRequests: false },
    connectionInfo: { type: "KubeConfigFile", kubeConfigFile },
  };
  const hook = `- ${JSON.stringify({ type: "Webhook", name: "hook", webhook })}\n`;
  await writeFile(file, `${HEAD}${hook}- {type: RBAC, name: rbac}\n`);
  const settings = await readAuthorizationSettings({ authorizationConfig: file });
  t.deepEqual(settings!.authorizers[1], { type: "RBAC", name: "rbac" });
  t.like(settings!.authorizers[0], {
    ...{ type: "Webhook", name: "hook", version: "v1", timeoutMs: 3_000, onFailure: "deny" },
    ...{ allowedTtlMs: 0, unauthorizedTtlMs: 5_000 },
    endpoint: { url: "https://127.0.0.1:1/authorize", token: "t" },
  });
  const { source, read } = authorizationSource(settings);
  await writeFile(file, `${HEAD}${hook}- {type: Node, name: node}\n`);
  await t.throwsAsync(async () => read!(await source!.read()), {
    message:
      "[missing required types: [RBAC], authorizer type Node is not allowed if it was not enabled at " +
      "initial server startup]",
  });
});
