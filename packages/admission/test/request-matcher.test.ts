import type { JsonObject, KubernetesObject } from "@quorate/object";
import { ObjectLookup } from "@quorate/registry";
import type { AdmissionRequest } from "../src/admission.ts";
import { policyCriteria, webhookCriteria } from "../src/matching/match-criteria.ts";
import { RequestMatcher } from "../src/matching/request-matcher.ts";
import { ObjectConversion, RequestObjects } from "../src/request-objects.ts";
import { pod } from "./support/admission-fixture.ts";
import { test, withFixture } from "./support/with-fixture.ts";

const ALL = { operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"] };

function configMap(labels: Record<string, string> = {}, namespace = "default"): KubernetesObject {
  return { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "a", namespace, labels } };
}

function autoscaler(version: string): KubernetesObject {
  const spec = { maxReplicas: 3, scaleTargetRef: { kind: "Deployment", name: "x" } };
  const metadata = { name: "h" };
  return {
    kind: "HorizontalPodAutoscaler",
    apiVersion: `autoscaling/${version}`,
    metadata,
    spec,
    status: {},
  };
}

test(
  "rules name operations, groups, versions, resources, subresources, scopes and names",
  withFixture(async (t, fixture) => {
    const matcher = new RequestMatcher(fixture.schema, new ObjectLookup(fixture.stores));
    const isMatched = async (
      rule: JsonObject,
      object: KubernetesObject,
      more: Partial<AdmissionRequest> = {},
    ): Promise<boolean> => {
      const criteria = policyCriteria({ resourceRules: [{ ...ALL, ...rule }] });
      const request = fixture.request(object, more);
      const isPossible = matcher.mayMatch(criteria, request);
      const matched = await matcher.match(criteria, request);
      t.true(isPossible || matched === undefined);
      return matched !== undefined;
    };
    t.true(await isMatched({}, configMap()));
    t.false(await isMatched({ operations: ["UPDATE", "DELETE"] }, configMap()));
    t.false(await isMatched({ apiGroups: ["apps"] }, configMap()));
    t.false(await isMatched({ apiVersions: ["v2"] }, configMap()));
    t.true(await isMatched({ resources: ["secrets", "configmaps"] }, configMap()));
    t.true(await isMatched({ resources: ["pods/*"] }, pod()));
    t.false(await isMatched({ resources: ["pods"] }, pod(), { subresource: "status" }));
    t.true(await isMatched({ resources: ["*/status"] }, pod(), { subresource: "status" }));
    t.true(await isMatched({ scope: "Namespaced" }, configMap()));
    const namespace = { kind: "Namespace", apiVersion: "v1", metadata: { name: "n" } };
    t.false(await isMatched({ scope: "Namespaced" }, namespace));
    t.true(await isMatched({ scope: "Cluster" }, namespace));
    t.true(await isMatched({ resourceNames: ["b", "a"] }, configMap()));
    t.false(await isMatched({ resourceNames: ["b"] }, configMap()));
  }),
);

test(
  "no rules are all requests to a policy and none to a webhook; what is excluded stays out",
  withFixture(async (t, fixture) => {
    const matcher = new RequestMatcher(fixture.schema, new ObjectLookup(fixture.stores));
    const request = fixture.request(configMap());
    t.truthy(await matcher.match(policyCriteria(undefined), request));
    t.is(await matcher.match(webhookCriteria({}), request), undefined);
    const excluded = (more: JsonObject) => policyCriteria({ excludeResourceRules: [{ ...ALL, ...more }] });
    t.false(matcher.mayMatch(excluded({ resources: ["configmaps"] }), request));
    t.is(await matcher.match(excluded({ resources: ["configmaps"] }), request), undefined);
    // Whether a name is excluded shows only with the request.
    t.true(matcher.mayMatch(excluded({ resourceNames: ["a"] }), request));
    t.is(await matcher.match(excluded({ resourceNames: ["a"] }), request), undefined);
    t.truthy(await matcher.match(excluded({ resourceNames: ["b"] }), request));
  }),
);

test(
  "selectors look at the object before and after, and at its namespace",
  withFixture(async (t, fixture) => {
    const matcher = new RequestMatcher(fixture.schema, new ObjectLookup(fixture.stores));
    await fixture.add({
      kind: "Namespace",
      apiVersion: "v1",
      metadata: { name: "red", labels: { c: "red" } },
    });
    const isSelected = async (
      selectors: JsonObject,
      object: KubernetesObject,
      more: Partial<AdmissionRequest> = {},
    ) => (await matcher.match(policyCriteria(selectors), fixture.request(object, more))) !== undefined;
    const byObject = { objectSelector: { matchLabels: { a: "1" } } };
    t.true(await isSelected(byObject, configMap({ a: "1" })));
    t.false(await isSelected(byObject, configMap()));
    t.true(
      await isSelected(byObject, configMap(), { operation: "UPDATE", oldObject: configMap({ a: "1" }) }),
    );
    const options = { kind: "PodExecOptions", apiVersion: "v1" } as KubernetesObject;
    const connection = { operation: "CONNECT", subresource: "exec", object: options } as const;
    t.false(await isSelected(byObject, pod(), connection));
    const byNamespace = { namespaceSelector: { matchLabels: { c: "red" } } };
    t.true(await isSelected(byNamespace, configMap(), { namespace: "red" }));
    t.false(await isSelected(byNamespace, configMap()));
    // Thousands of bindings may ask for one request, so a cached namespace is matched without waiting.
    const criteria = policyCriteria({ resourceRules: [ALL], ...byNamespace });
    t.is(matcher.match(criteria, fixture.request(configMap())), undefined);
    await t.throwsAsync(isSelected(byNamespace, configMap(), { namespace: "gone" }), {
      message: 'namespaces "gone" not found',
    });
    // A namespace counts by what it will be; other cluster-scoped objects are in none.
    const named = (labels: Record<string, string>) => ({
      kind: "Namespace",
      apiVersion: "v1",
      metadata: { name: "x", labels },
    });
    t.true(await isSelected(byNamespace, named({ c: "red" })));
    t.false(await isSelected(byNamespace, named({})));
    t.true(await isSelected(byNamespace, { kind: "Node", apiVersion: "v1", metadata: { name: "n" } }));
  }),
);

test(
  "an equivalent version is matched as the rule names it, and its object seen and changed in that version",
  withFixture(async (t, fixture) => {
    const matcher = new RequestMatcher(fixture.schema, new ObjectLookup(fixture.stores));
    const rules = [{ ...ALL, apiVersions: ["v1"], resources: ["horizontalpodautoscalers"] }];
    const request = fixture.request(autoscaler("v2"));
    t.is(
      await matcher.match(policyCriteria({ resourceRules: rules, matchPolicy: "Exact" }), request),
      undefined,
    );
    const matched = (await matcher.match(policyCriteria({ resourceRules: rules }), request))!;
    t.is(matched.resource.version, "v1");
    t.is(matched.kind.version, "v1");
    const objects = new RequestObjects(request, new ObjectConversion(fixture.schema));
    const seen = (await objects.object(matched))!;
    t.is(seen.apiVersion, "autoscaling/v1");
    const changed = structuredClone(seen) as unknown as JsonObject;
    (changed.spec as JsonObject).targetCPUUtilizationPercentage = 50;
    t.true(await objects.replace(matched, changed, "2026-01-01T00:00:00Z"));
    t.is(request.object!.apiVersion, "autoscaling/v2");
    t.like(request.object!.spec, {
      metrics: [{ resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } } }],
    });
    const wrong = { ...structuredClone(changed), spec: { maxReplicas: "many" } };
    await t.throwsAsync(objects.replace(matched, wrong, "2026-01-01T00:00:00Z"), {
      message: /cannot unmarshal/,
    });
    t.is(request.object!.apiVersion, "autoscaling/v2");
  }),
);
