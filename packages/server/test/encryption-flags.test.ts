import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { readEncryptionSettings } from "../src/flags/encryption-flags.ts";

const HEAD = "kind: EncryptionConfiguration\napiVersion: apiserver.config.k8s.io/v1\nresources:\n";
const PLAIN = "providers: [{identity: {}}]}";

test("a configuration that can't work is rejected in kube-apiserver's words", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-encryption-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const refusalOf = async (text: string): Promise<string> => {
    const file = join(folder, "encryption.yaml");
    await writeFile(file, text);
    const flags = { encryptionProviderConfig: file, encryptionProviderConfigAutomaticReload: false };
    const error = await t.throwsAsync(readEncryptionSettings(flags), { code: "BAD_FLAGS" });
    return error!.message.replace(/^--encryption-provider-config \S+ /, "");
  };
  const refused: readonly (readonly [text: string, why: string])[] = [
    ["", "the file is empty"],
    ["kind: Foo\napiVersion: v1\n", 'no kind "Foo" is registered for version "v1": expected Encrypt'],
    [
      `${HEAD}- resources: [a]\n  provders: []`,
      'strict decoding error: unknown field "resources[0].provders"',
    ],
    [
      `${HEAD}- {resources: ["*.*"], ${PLAIN}\n- {resources: [a], ${PLAIN}`,
      'resource "a" is masked by earlier rule "*.*"',
    ],
    [
      `${HEAD}- resources: [a]\n  providers: [{kms: {name: a, endpoint: "unix:///a"}}]`,
      "KMSv1 is deprecated and will only receive security updates",
    ],
    [
      `${HEAD}- resources: [A]\n  providers: [{aescbc: {keys: [{name: a, secret: c2VjcmV0}]}}]`,
      '[resources[0].resources[0]: Invalid value: "A": resource name should not contain capital letters, ' +
        'resources[0].providers[0].aescbc.keys[0].secret: Invalid value: "REDACTED": secret is not of the ' +
        "expected length, got 6, expected one of [16 24 32]]",
    ],
  ];
  for (const [text, why] of refused) {
    const refusal = await refusalOf(text);
    t.true(refusal.startsWith(why), refusal);
    t.false(refusal.includes("c2VjcmV0"));
  }
  await t.throwsAsync(readEncryptionSettings({ encryptionProviderConfigAutomaticReload: true }), {
    message: /automatic-reload must be set with --encryption-provider-config/,
  });
});
