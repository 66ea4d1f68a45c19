import test from "ava";
import { Command } from "commander";
import { readRuntimeConfig } from "../src/flags/runtime-config.ts";
import { addServeFlags, type ServeFlags } from "../src/flags/serve-flags.ts";
import { namedServingOf, nodePortsOf, servingRulesOf } from "../src/flags/serving-flags.ts";
import { servedSchema } from "../src/member/served-schema.ts";

const GCM = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

function parsed(...args: string[]): ServeFlags {
  const command = addServeFlags(new Command("serve")).exitOverride();
  command.configureOutput({ writeErr: () => {} });
  return command.parse(args, { from: "user" }).opts<ServeFlags>();
}

test("TLS is chosen by Go's names", async (t) => {
  const warnings: string[] = [];
  const rules = (...args: string[]) => servingRulesOf(parsed(...args), (text) => warnings.push(text));
  t.like(await rules(), { minVersion: undefined, ciphers: undefined, isHttp1Only: false });
  const chosen = await rules(
    "--tls-min-version=VersionTLS12",
    `--tls-cipher-suites=${GCM},TLS_RSA_WITH_RC4_128_SHA`,
  );
  t.is(chosen.minVersion, "TLSv1.2");
  t.regex(chosen.ciphers!, /^TLS_AES_128_GCM_SHA256:.*:ECDHE-RSA-AES128-GCM-SHA256$/);
  t.regex(warnings.join(), /no longer has TLS_RSA_WITH_RC4_128_SHA/);
  t.regex((await rules("--tls-min-version=VersionTLS10")).ciphers!, /@SECLEVEL=0$/);
  const chacha = "--tls-cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305";
  await t.throwsAsync(rules(chacha), {
    code: "BAD_FLAGS",
    message: /HTTP\/2 needs.*--disable-http2-serving/,
  });
  t.true((await rules(chacha, "--disable-http2-serving")).isHttp1Only);
  t.throws(() => parsed("--tls-min-version=TLS1.2"), { message: /unknown tls version "TLS1.2"/ });
  t.throws(() => parsed("--tls-cipher-suites=a"), { message: /Cipher suite a not supported/ });
});

test("origins must be whole hosts", async (t) => {
  const rules = (pattern: string) => servingRulesOf(parsed(`--cors-allowed-origins=${pattern}`), () => {});
  t.deepEqual((await rules("//a\\.org(:|$)")).corsOrigins, ["//a\\.org(:|$)"]);
  await t.throwsAsync(rules("a.org"), { code: "BAD_FLAGS", message: /does not pin to start\/end of host/ });
  await t.throwsAsync(rules("//a(:|$"), {
    code: "BAD_FLAGS",
    message: /--cors-allowed-origins has an invalid/,
  });
});

test("certificates for other names come with their names or without", (t) => {
  const named = (text: string) =>
    namedServingOf(parsed("--tls-sni-cert-key=/a.crt,/a.key", `--tls-sni-cert-key=${text}`))[1];
  t.deepEqual(named("/b.crt, /b.key: *.b.org, b.org"), {
    ...{ certFile: "/b.crt", keyFile: "/b.key" },
    names: ["*.b.org", "b.org"],
  });
  t.is(named("/b.crt,/b.key")!.names, undefined);
  t.throws(() => named("/b.crt"), {
    code: "BAD_FLAGS",
    message: /expected comma separated certificate and key/,
  });
  t.throws(() => named("/b.crt,/b.key:"), { code: "BAD_FLAGS", message: /empty names list is not allowed/ });
});

test("the port of the kubernetes service is one that services may have", (t) => {
  const ports = (...args: string[]) => nodePortsOf(parsed(...args));
  t.deepEqual(ports(), { first: 30_000, last: 32_767 });
  t.deepEqual(
    ports("--service-node-port-range=20000+99", "--kubernetes-service-node-port=20099").last,
    20_099,
  );
  t.throws(() => ports("--kubernetes-service-node-port=80"), {
    code: "BAD_FLAGS",
    message: /80 is not in .*30000-32767/,
  });
  t.throws(() => ports("--service-node-port-range=9-5"), { message: /end cannot be less/ });
});

test("versions are turned on and off, one word after the other", async (t) => {
  const warnings: string[] = [];
  const served = async (...given: string[]) => {
    const schema = await servedSchema({
      runtimeConfig: await readRuntimeConfig(given, undefined, (text) => warnings.push(text)),
    });
    return (name: string) => {
      const [group, version, resource] = name.split("/");
      return schema.findResource(group!, version!, resource!) !== undefined;
    };
  };
  const some = await served(
    "api/beta=true",
    "batch/v1=false",
    "apps/v1/deployments=0",
    "storagemigration.k8s.io/v1beta1=f",
  );
  t.true(some("certificates.k8s.io/v1beta1/clustertrustbundles"));
  t.false(some("certificates.k8s.io/v1alpha1/clustertrustbundles"));
  t.false(some("batch/v1/jobs") || some("apps/v1/deployments"));
  t.true(some("apps/v1/daemonsets"));
  t.false(some("storagemigration.k8s.io/v1beta1/storageversionmigrations"));
  t.true(some("certificates.k8s.io/v1beta1/podcertificaterequests"));
  t.deepEqual(warnings, []);
  const few = await served("api/all=false", "/v1=true", "coordination.k8s.io/v1");
  t.true(few("/v1/pods") && few("coordination.k8s.io/v1/leases"));
  t.false(few("apps/v1/daemonsets"));
  for (const core of ["v1", "api/v1"])
    t.true((await served("api/all=false", core, "api/legacy=false"))("/v1/pods"));
  const refuse = (message: RegExp, ...given: string[]) =>
    t.throwsAsync(() => readRuntimeConfig(given, undefined, () => {}), { code: "BAD_FLAGS", message });
  await refuse(/api\/all=false alone/, "api/all=false");
  await refuse(/invalid value api\/beta=yes/, "api/beta=yes");
  await refuse(/unknown api groups example\.com\/v1/, "example.com/v1=true");
  await refuse(/apps\/v2 has not been registered: there are v1/, "apps/v2=true");
  await refuse(/no resource "Deployments"/, "apps/v1/Deployments=false");
  await refuse(/invalid key apps/, "apps=false");
});

test("an empty list says nothing, and truth has the spellings of Go", (t) => {
  const given = (...args: string[]) => JSON.stringify(parsed(...args));
  t.is(given("--feature-gates=", "--authorization-mode=", "--runtime-config=", "--controllers="), given());
  t.is(given("--feature-gates=A=true", "--feature-gates="), given("--feature-gates=A=true"));
  t.is(given("--anonymous-auth=False"), given("--anonymous-auth=false"));
  t.throws(() => parsed("--runtime-config=a/v1,,b/v1"), { message: /A part of it is empty/ });
});
