import type { KubernetesObject } from "@quorate/object";
import { readPodSecurity } from "../src/plugins/pod-security/pod-security-configuration.ts";
import { type AdmissionFixture, admin, pod } from "./support/admission-fixture.ts";
import { test, withFixture } from "./support/with-fixture.ts";

const LABEL = "pod-security.kubernetes.io";
const PRIVILEGED = { containers: [{ name: "main", image: "a", securityContext: { privileged: true } }] };
const WHY = 'privileged (container "main" must not set securityContext.privileged=true)';
let namespaces = 0;
const IGNORED = { disabled: ["ServiceAccount"] };

function namespace(name: string, labels: Record<string, string>): KubernetesObject {
  const named = Object.entries(labels).map(([key, value]) => [`${LABEL}/${key}`, value]);
  return { kind: "Namespace", apiVersion: "v1", metadata: { name, labels: Object.fromEntries(named) } };
}

/** Admits an object in a namespace that has these labels; gives the refusal, or the warnings. */
async function judge(
  fixture: AdmissionFixture,
  labels: Record<string, string>,
  object: KubernetesObject,
  more: Parameters<AdmissionFixture["admit"]>[1] = {},
): Promise<string> {
  const name = `n${++namespaces}`;
  const place = more.namespace ?? name;
  if (more.namespace === undefined) await fixture.add(namespace(name, labels));
  fixture.warnings.length = 0;
  const placed = { ...object, metadata: { ...object.metadata, namespace: place } };
  try {
    await fixture.admit(placed, { ...more, namespace: place });
    return fixture.warnings.join("; ");
  } catch (error) {
    return (error as Error).message;
  }
}

test(
  "pods are refused, warned of and recorded as their namespace asks",
  withFixture(async (t, fixture) => {
    const bad = pod(PRIVILEGED);
    t.is(await judge(fixture, {}, bad), "");
    const refused = `pods "p" is forbidden: violates PodSecurity "baseline:v1.30": ${WHY}`;
    t.is(await judge(fixture, { enforce: "baseline", "enforce-version": "v1.30" }, bad), refused);
    t.is(
      await judge(fixture, { warn: "baseline" }, bad),
      `would violate PodSecurity "baseline:latest": ${WHY}`,
    );
    // What is enforced is warned of too, where no label says otherwise.
    const loose = { enforce: "baseline", warn: "privileged" };
    t.is(await judge(fixture, loose, pod()), "");
    const recorded: string[] = [];
    const annotate = (key: string, value: string) =>
      recorded.push(`${key.slice(LABEL.length + 1)}: ${value}`);
    t.is(await judge(fixture, { audit: "baseline" }, bad, { annotate }), "");
    t.deepEqual(recorded, [
      `audit-violations: would violate PodSecurity "baseline:latest": ${WHY}`,
      "enforce-policy: privileged:latest",
    ]);
  }, IGNORED),
);

test(
  "workloads are told of and never refused",
  withFixture(async (t, fixture) => {
    const template = { metadata: {}, spec: PRIVILEGED };
    const warned = `would violate PodSecurity "baseline:latest": ${WHY}`;
    const metadata = { name: "w" };
    const spec = { template } as never;
    for (const object of [
      { kind: "Deployment", apiVersion: "apps/v1", metadata, spec },
      { kind: "Job", apiVersion: "batch/v1", metadata, spec },
      { kind: "CronJob", apiVersion: "batch/v1", metadata, spec: { jobTemplate: { spec } } as never },
      { kind: "PodTemplate", apiVersion: "v1", metadata, template } as never,
    ] as KubernetesObject[]) {
      t.is(await judge(fixture, { enforce: "baseline" }, object), warned, object.kind);
    }
  }, IGNORED),
);

test(
  "an update is judged where it runs something new",
  withFixture(async (t, fixture) => {
    const oldObject = pod(PRIVILEGED);
    const relabelled = { ...oldObject, metadata: { ...oldObject.metadata, labels: { a: "b" } } };
    const update = { operation: "UPDATE", oldObject } as const;
    t.is(await judge(fixture, { enforce: "baseline" }, relabelled, update), "");
    const other = pod({ containers: [{ ...PRIVILEGED.containers[0], image: "b" }] });
    t.regex(await judge(fixture, { enforce: "baseline" }, other, update), /is forbidden: violates/);
    t.is(await judge(fixture, { enforce: "baseline" }, other, { ...update, subresource: "status" }), "");
    const ephemeralContainers = [{ name: "debug", image: "c" }];
    const debugged = pod({ ...PRIVILEGED, ephemeralContainers });
    const more = { ...update, subresource: "ephemeralcontainers" };
    t.regex(await judge(fixture, { enforce: "baseline" }, debugged, more), /is forbidden: violates/);
  }, IGNORED),
);

test(
  "labels of a namespace must say something, and a stricter one tells of the pods that are there",
  withFixture(async (t, fixture) => {
    const wrong = await t.throwsAsync(
      fixture.admit(namespace("a", { enforce: "strict", "warn-version": "1.2" })),
    );
    t.is(
      wrong?.message,
      'Namespace "a" is invalid: [' +
        `metadata.labels[${LABEL}/enforce]: Invalid value: "strict": ` +
        "must be one of privileged, baseline, restricted, " +
        `metadata.labels[${LABEL}/warn-version]: Invalid value: "1.2": must be "latest" or "v1.x"]`,
    );
    const oldObject = namespace("default", {});
    const owner = { apiVersion: "v1", kind: "ReplicaSet", name: "r", uid: "1", controller: true };
    for (const name of ["c", "b", "a"]) {
      const made = pod(PRIVILEGED);
      await fixture.add({ ...made, metadata: { ...made.metadata, name, ownerReferences: [owner] } });
    }
    await fixture.add({ ...pod({ hostNetwork: true }), metadata: { name: "host", namespace: "default" } });
    const update = async (labels: Record<string, string>, before = oldObject) => {
      fixture.warnings.length = 0;
      await fixture.admit(namespace("default", labels), { operation: "UPDATE", oldObject: before });
      return [...fixture.warnings];
    };
    t.deepEqual(await update({ enforce: "baseline" }), [
      'existing pods in namespace "default" violate the new PodSecurity enforce level "baseline:latest"',
      "a (and 2 other pods): privileged",
      "host: host namespaces",
    ]);
    t.deepEqual(await update({ warn: "baseline" }), []);
    t.deepEqual(await update({ enforce: "baseline" }, namespace("default", { enforce: "restricted" })), []);
    // What was wrong before is no reason to refuse another change.
    t.deepEqual(await update({ warn: "none" }, namespace("default", { warn: "none" })), []);
  }, IGNORED),
);

const configuration = {
  kind: "PodSecurityConfiguration",
  apiVersion: "pod-security.admission.config.k8s.io/v1",
  defaults: { enforce: "baseline", "enforce-version": "v1.30" },
  exemptions: { namespaces: ["free"], usernames: ["robot"], runtimeClasses: ["gvisor"] },
};

test(
  "defaults hold where labels are silent, and exempt are some namespaces, users and runtimes",
  withFixture(
    async (t, fixture) => {
      const bad = pod(PRIVILEGED);
      t.regex(await judge(fixture, {}, bad), /violates PodSecurity "baseline:v1\.30"/);
      t.is(await judge(fixture, { enforce: "privileged" }, bad), "");
      t.is(await judge(fixture, {}, bad, { user: { ...admin, name: "robot" } }), "");
      await fixture.add(namespace("free", {}));
      t.is(await judge(fixture, {}, bad, { namespace: "free" }), "");
      await fixture.add({
        kind: "RuntimeClass",
        apiVersion: "node.k8s.io/v1",
        metadata: { name: "gvisor" },
        handler: "x",
      } as never);
      t.is(await judge(fixture, {}, pod({ ...PRIVILEGED, runtimeClassName: "gvisor" })), "");
      fixture.warnings.length = 0;
      await fixture.admit(namespace("free", { enforce: "restricted" }));
      const vain = "the policy (enforce=restricted:v1.30) will be ignored";
      t.deepEqual(fixture.warnings, [`namespace "free" is exempt from Pod Security, and ${vain}`]);
    },
    { ...IGNORED, podSecurity: readPodSecurity(configuration) },
  ),
);

test("a configuration that makes no sense names every field", (t) => {
  const read = (more: object) =>
    t.throws(() => readPodSecurity({ ...configuration, ...more } as never))?.message;
  t.regex(read({ kind: "Pod" })!, /expected a PodSecurityConfiguration of .*\/v1, got kind "Pod"/);
  t.regex(read({ defaults: { enforced: "baseline" } })!, /unknown field "defaults\.enforced"/);
  t.regex(read({ exemptions: { namespaces: "free" } })!, /exemptions\.namespaces: must be a list of strings/);
  t.is(
    read({ defaults: { warn: "low", "audit-version": "1" }, exemptions: { namespaces: ["a", "B", "a"] } }),
    'configuration of PodSecurity: defaults.warn: Invalid value: "low": ' +
      "must be one of privileged, baseline, restricted; " +
      'defaults.audit-version: Invalid value: "1": must be "latest" or "v1.x"; ' +
      'exemptions.namespaces[1]: Invalid value: "B": a lowercase RFC 1123 label must consist of ' +
      "lower case alphanumeric characters or '-', and must start and end with an alphanumeric character " +
      "(e.g. 'my-name',  or " +
      "'123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?'); " +
      'exemptions.namespaces[2]: Duplicate value: "a"',
  );
});
