import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { readAdmissionSettings } from "../src/configuration/admission-configuration.ts";
import type { AdmissionFlags } from "../src/flags/admission-flags.ts";

const HEAD = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n";
const SECURITY = `apiVersion: pod-security.admission.config.k8s.io/v1
kind: PodSecurityConfiguration
defaults: { enforce: baseline }
`;

/** Writes files, and reads the settings from the first of them. */
async function folderOf(t: ExecutionContext) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-admission-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const write = (name: string, text: string) => writeFile(join(folder, name), text);
  const read = async (text: string, more: AdmissionFlags = {}) => {
    await write("admission.yaml", text);
    return readAdmissionSettings({ admissionControlConfigFile: join(folder, "admission.yaml"), ...more });
  };
  const refusal = async (text: string, more?: AdmissionFlags) =>
    (await t.throwsAsync(read(text, more), { code: "BAD_FLAGS" }))!.message;
  return { folder, write, read, refusal };
}

test("plugins are configured in place or in a file beside it, and faults name the file", async (t) => {
  const { write, read, refusal } = await folderOf(t);
  const nested = SECURITY.replace(/^/gm, "    ").trimEnd();
  const inPlace = await read(`${HEAD}plugins:\n- name: PodSecurity\n  configuration:\n${nested}`);
  t.deepEqual(inPlace.configurations?.PodSecurity?.defaults, { enforce: "baseline" });
  await write("security.yaml", `\ufeff${SECURITY.replaceAll("\n", "\r\n")}`);
  const beside = `${HEAD}plugins:\n- name: PodSecurity\n  path: security.yaml\n`;
  t.deepEqual(await read(beside), inPlace);
  t.deepEqual(await read(beside.replace("config.k8s.io/v1", "k8s.io/v1alpha1")), inPlace);
  t.deepEqual((await read(HEAD)).configurations, {});
  t.regex(
    await refusal(`${HEAD}plugins: [{name: LimitRanger, configuration: {a: 1}}]`),
    /plugin "LimitRanger" takes no configuration; those that do are EventRateLimit/,
  );
  t.regex(await refusal(SECURITY), /admission\.yaml: expected an AdmissionConfiguration .*PodSecurityConf/);
  t.regex(await refusal("a: [1"), /admission\.yaml is no YAML/);
  t.regex(await refusal("- a"), /holds no object/);
  await write("security.yaml", SECURITY.replace("baseline", "low"));
  t.regex(await refusal(beside), /security\.yaml: .*defaults\.enforce: Invalid value: "low"/);
  await t.throwsAsync(readAdmissionSettings({ admissionControlConfigFile: "none.yaml" }), {
    message: /none\.yaml can't be read/,
  });
});

test("plugins ask for the configuration that they need, and for the server that it names", async (t) => {
  const { folder, write, read, refusal } = await folderOf(t);
  const images = { enableAdmissionPlugins: ["ImagePolicyWebhook"] };
  t.regex(await refusal(HEAD, images), /ImagePolicyWebhook needs a configuration/);
  const policy = "imagePolicy: { kubeConfigFile: images.kubeconfig, allowTTL: 50 }";
  t.regex(await refusal(policy, images), /images\.kubeconfig can't be read/);
  await write(
    "images.kubeconfig",
    JSON.stringify({
      clusters: [{ name: "c", cluster: { server: "https://images.example.com/review" } }],
      users: [{ name: "hooks.example.com", user: { token: "secret" } }],
      contexts: [{ name: "x", context: { cluster: "c", user: "hooks.example.com" } }],
      "current-context": "x",
    }),
  );
  const { imagePolicyServer } = await read(policy, images);
  t.like(imagePolicyServer, { url: "https://images.example.com/review", token: "secret" });
  const webhooks = (path: string) => `${HEAD}plugins:
- name: ValidatingAdmissionWebhook
  configuration:
    apiVersion: apiserver.config.k8s.io/v1
    kind: WebhookAdmissionConfiguration
    kubeConfigFile: ${path}
`;
  t.regex(await refusal(webhooks("images.kubeconfig")), /must be an absolute path/);
  const { webhookUsers } = await read(webhooks(join(folder, "images.kubeconfig")));
  t.deepEqual(webhookUsers?.validating, {
    byName: { "hooks.example.com": { token: "secret" } },
    fallback: "hooks.example.com",
  });
});

test("rules from files need a directory that is there", async (t) => {
  const { folder, write, read, refusal } = await folderOf(t);
  const policies = (directory: string) => `${HEAD}plugins:
- name: ValidatingAdmissionPolicy
  configuration:
    apiVersion: apiserver.config.k8s.io/v1
    kind: ValidatingAdmissionPolicyConfiguration
    staticManifestsDir: ${directory}
`;
  const { configurations } = await read(policies(folder));
  t.is(configurations?.ValidatingAdmissionPolicy?.staticManifestsDir, folder);
  t.regex(await refusal(policies("rules")), /"rules" must be an absolute file path/);
  t.regex(await refusal(policies(join(folder, "none"))), /none" unable to read: ENOENT/);
  await write("file", "");
  t.regex(await refusal(policies(join(folder, "file"))), /must be a directory/);
  t.regex(await refusal(policies(folder).replace("Validating", "Mutating")), /takes no|expected a/);
});

test("a plugin that there is not, and one that is both on and off, are rejected", async (t) => {
  const refusal = async (flags: AdmissionFlags) =>
    (await t.throwsAsync(readAdmissionSettings(flags), { code: "BAD_FLAGS" }))!.message;
  t.regex(
    await refusal({ disableAdmissionPlugins: ["SecurityContextDeny"] }),
    /no admission plugin is called/,
  );
  const only = { admissionControl: ["PodSecurity", "AlwaysPullImages"] };
  const { disabled = [] } = await readAdmissionSettings(only);
  t.true(disabled.includes("NamespaceLifecycle") && !disabled.includes("PodSecurity"));
  t.regex(await refusal({ ...only, enableAdmissionPlugins: ["AlwaysDeny"] }), /can't be given beside/);
  const both = { enableAdmissionPlugins: ["AlwaysDeny"], disableAdmissionPlugins: ["AlwaysDeny"] };
  t.regex(await refusal(both), /AlwaysDeny can't be both enabled and disabled/);
});
