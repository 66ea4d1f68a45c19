import type { Admission, AdmissionRequest } from "@quorate/admission";
import { CONFIG_MAPS, configMap, PODS, pod } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const seen: string[] = [];

/** Writes down what each phase is told of a request. */
function note(phase: string) {
  return ({ operation, name, options, object, oldObject, subresource }: AdmissionRequest): void => {
    if (subresource === "binding") return;
    const { kind, apiVersion: _version, ...given } = options ?? {};
    const [next, old] = [object, oldObject].map((one) => (one === undefined ? "-" : one.kind));
    const said = [kind ?? JSON.stringify(object), JSON.stringify(given)];
    seen.push([phase, operation, name || "-", `${old}>${next}`, ...said].join(" "));
  };
}

const admission: Admission = {
  mutates: () => true,
  validates: () => true,
  mutate: note("mutate"),
  validate: note("validate"),
};
const test = testWithServer({ admission });

test.serial("both phases are told what the client said, and a deletion's see what is to go", async (t) => {
  const { admin } = t.context;
  const told = async (run: () => Promise<{ status: number }>): Promise<string[]> => {
    seen.length = 0;
    t.true((await run()).status < 300);
    return seen.splice(0);
  };
  t.deepEqual(await told(() => admin.post(`${CONFIG_MAPS}?fieldManager=me`, configMap("a"))), [
    'mutate CREATE a ->ConfigMap CreateOptions {"fieldManager":"me"}',
    'validate CREATE a ->ConfigMap CreateOptions {"fieldManager":"me"}',
  ]);
  const generated = { ...configMap("a"), metadata: { generateName: "b-" } };
  const [before, after] = await told(() => admin.post(CONFIG_MAPS, generated));
  t.is(before, "mutate CREATE - ->ConfigMap CreateOptions {}");
  t.regex(after!, /^validate CREATE b-\w+ ->ConfigMap/);
  t.deepEqual(await told(() => admin.patch(`${CONFIG_MAPS}/a?dryRun=All`, "merge", { data: { b: "c" } })), [
    'mutate UPDATE a ConfigMap>ConfigMap UpdateOptions {"dryRun":["All"]}',
    'validate UPDATE a ConfigMap>ConfigMap UpdateOptions {"dryRun":["All"]}',
  ]);
  t.deepEqual(await told(() => admin.delete(`${CONFIG_MAPS}/a?propagationPolicy=Foreground`)), [
    'mutate DELETE a ConfigMap>- DeleteOptions {"propagationPolicy":"Foreground"}',
    'validate DELETE a ConfigMap>- DeleteOptions {"propagationPolicy":"Foreground"}',
  ]);
  // Each object of a collection is asked about, and none by its name.
  t.deepEqual(
    [...new Set(await told(() => admin.delete(CONFIG_MAPS)))],
    ["mutate DELETE - ConfigMap>- DeleteOptions {}", "validate DELETE - ConfigMap>- DeleteOptions {}"],
  );
});

test.serial("a pod's deletion is told with the time that the pod gets", async (t) => {
  const { admin } = t.context;
  await admin.post(PODS, pod("graceful"));
  await admin.post(`${PODS}/graceful/binding`, {
    ...{ kind: "Binding", apiVersion: "v1", metadata: { name: "graceful" } },
    target: { kind: "Node", name: "n" },
  });
  seen.length = 0;
  await admin.delete(`${PODS}/graceful`);
  t.is(seen[0], 'mutate DELETE graceful Pod>- DeleteOptions {"gracePeriodSeconds":30}');
  seen.length = 0;
  // It is on its way already: nothing happens that anybody could refuse.
  await admin.delete(`${PODS}/graceful`);
  t.deepEqual(seen, []);
});

test.serial("whoever connects to a pod is asked about with the options of the connection", async (t) => {
  const { admin } = t.context;
  await admin.post(PODS, pod("reached"));
  seen.length = 0;
  await admin.post(`${PODS}/reached/exec?command=ls&command=-l&stdout=true&other=1`, undefined);
  const options = '{"kind":"PodExecOptions","apiVersion":"v1","stdout":true,"command":["ls","-l"]}';
  t.deepEqual(seen, [
    `mutate CONNECT reached ->PodExecOptions ${options} {}`,
    `validate CONNECT reached ->PodExecOptions ${options} {}`,
  ]);
  seen.length = 0;
  await admin.get(`${PODS}/reached/proxy/some/path/`);
  t.regex(seen[0]!, /"path":"\/some\/path\/"/);
  const dry = await admin.post(`${PODS}/reached/exec?dryRun=All&command=ls`, undefined);
  t.is(dry.json.message, "dryRun is not supported");
});

test.serial("a new object can't pass for one that is being deleted", async (t) => {
  t.teardown(() => Object.assign(admission, { mutate: note("mutate") }));
  admission.mutate = ({ object }) => {
    object!.data = {
      seen: Object.keys(object!.metadata)
        .filter((key) => /^(uid|deletion)/.test(key))
        .join(),
    };
  };
  const metadata = { name: "dying", uid: "u", deletionTimestamp: "2026-01-01T00:00:00Z" };
  const { json } = await t.context.admin.post(CONFIG_MAPS, { ...configMap("dying"), metadata });
  t.deepEqual(json.data, { seen: "" });
});

test.serial("an eviction deletes with the options that admission has left", async (t) => {
  const { admin } = t.context;
  await admin.post(PODS, pod("spared"));
  t.teardown(() => Object.assign(admission, { mutate: note("mutate") }));
  admission.mutate = ({ object }) => {
    object!.deleteOptions = { dryRun: ["All"] };
  };
  const eviction = { kind: "Eviction", apiVersion: "policy/v1", metadata: { name: "spared" } };
  t.is((await admin.post(`${PODS}/spared/eviction`, eviction)).status, 201);
  t.is((await admin.get(`${PODS}/spared`)).status, 200);
});

test.serial("admission sees an eviction's write to the budget as the server's own", async (t) => {
  const { admin } = t.context;
  const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
  const metadata = { name: "guarded" };
  await admin.post(PODS, pod("guarded"));
  await admin.patch(`${PODS}/guarded/status`, "merge", { status: { phase: "Running" } });
  const spec = { selector: {} };
  await admin.post(budgets, { kind: "PodDisruptionBudget", apiVersion: "policy/v1", metadata, spec });
  const lastTransitionTime = "2020-01-01T00:00:00Z";
  const types = ["DisruptionAllowed", "Other"];
  const conditions = types.map((type) => ({ type, status: "False", reason: "R", lastTransitionTime }));
  const status = { observedGeneration: 1, disruptionsAllowed: 1, conditions };
  await admin.patch(`${budgets}/guarded/status`, "merge", { status });
  const writers: string[] = [];
  t.teardown(() => Object.assign(admission, { validate: note("validate") }));
  admission.validate = ({ subresource, user }) => void (subresource === "status" && writers.push(user.name));
  const eviction = { kind: "Eviction", apiVersion: "policy/v1", metadata };
  for (const query of ["?dryRun=All", ""])
    t.is((await admin.post(`${PODS}/guarded/eviction${query}`, eviction)).status, 201);
  t.deepEqual(writers, ["system:apiserver"]);
  const { json } = await admin.get(`${budgets}/guarded`);
  t.true(
    json.metadata.managedFields.some(({ manager }: { manager: string }) => manager === "kube-apiserver"),
  );
  t.like(json.status.conditions, [{ reason: "InsufficientPods", lastTransitionTime }, { type: "Other" }]);
});
