import { textOf } from "@quorate/object";
import type { MutatingWebhookConfiguration } from "@quorate/schema/api/admissionregistration/v1";
import test from "ava";
import { validateWebhooks } from "../src/admissionregistration/validation/webhooks.ts";
import { webhookWarnings } from "../src/admissionregistration/warnings.ts";
import { context } from "./support/context.ts";

const good = {
  name: "a.example.com",
  clientConfig: { url: "https://hooks.example.com:8443/a" },
  rules: [{ operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*/*"] }],
  sideEffects: "None",
  admissionReviewVersions: ["v1"],
};

function configuration(...webhooks: object[]): MutatingWebhookConfiguration {
  return {
    ...{ apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration" },
    ...{ metadata: { name: "c" }, webhooks: webhooks.map((webhook) => ({ ...good, ...webhook })) },
  } as MutatingWebhookConfiguration;
}

/** What is wrong with one webhook, its fields without `webhooks[0]`. */
function errorsOf(webhook: object, before?: object): string[] {
  const found = validateWebhooks(configuration(webhook), before && configuration(before), context);
  return found.map((error) => textOf(error).split("\n")[0]!.replace("webhooks[0].", ""));
}

test("a webhook is at a plain HTTPS address or a service", (t) => {
  const form = "; desired format: https://host[/path]";
  const at = (url: string) => errorsOf({ clientConfig: { url } });
  t.deepEqual(at("https://[::1]:1/a"), []);
  t.deepEqual(at("https:///a"), [`clientConfig.url: Invalid value: "": host must be specified${form}`]);
  t.deepEqual(at("https://a:b@c/d?e=f#g"), [
    'clientConfig.url: Invalid value: "a:b": user information is not permitted in the URL',
    'clientConfig.url: Invalid value: "g": fragments are not permitted in the URL',
    'clientConfig.url: Invalid value: "e=f": query parameters are not permitted in the URL',
  ]);
  t.regex(at("https://a:b/")[0]!, /^clientConfig.url: Required value: url must be a valid URL: /);
  t.deepEqual(errorsOf({ clientConfig: { service: { name: "s", namespace: "n", path: "/a/b/" } } }), []);
  t.deepEqual(errorsOf({ clientConfig: { service: { name: "s", namespace: "n", path: "/a//b" } } }), [
    'clientConfig.service.path: Invalid value: "/a//b": segment[1] may not be empty',
  ]);
  t.deepEqual(errorsOf({ clientConfig: { service: { name: "s" }, url: "https://a" } }), [
    "clientConfig: Required value: exactly one of url or service is required",
  ]);
});

test("what an older server has accepted may stay, and may not come anew", (t) => {
  const odd = {
    ...{ sideEffects: "Unknown", admissionReviewVersions: ["v2"] },
    matchConditions: [{ name: "a", expression: "object.a +" }],
  };
  t.is(errorsOf(odd).length, 3);
  t.deepEqual(errorsOf(odd, odd), []);
  t.is(errorsOf({ sideEffects: "Maybe" }, odd).length, 1);
  const twins = validateWebhooks(configuration({}, {}), undefined, context);
  t.deepEqual(twins.map(textOf), ['webhooks[1].name: Duplicate value: "a.example.com"']);
  t.deepEqual(validateWebhooks(configuration({}, {}), configuration({}, {}), context), []);
});

test("a name like those of files is rejected for a new configuration only", (t) => {
  const named = { ...configuration({}), metadata: { name: "a.static.k8s.io" } };
  t.regex(
    validateWebhooks(named, undefined, context).map(textOf).join(),
    /^metadata.name: .* reserved for static/,
  );
  t.deepEqual(validateWebhooks(named, named, context), []);
});

test("a rule that names a review is warned of, a wildcard is not", (t) => {
  const rules = [{ apiGroups: ["", "authentication.k8s.io"], resources: ["pods", "tokenreviews"] }];
  const warnings = webhookWarnings(configuration({}, { rules }), undefined, context);
  t.deepEqual(
    warnings.map((text) => text.split(" is ")[0]),
    ["webhooks[1].rules[0]: tokenreviews.authentication.k8s.io"],
  );
});
