import type { UserInfo } from "@quorate/auth";
import type { KubernetesObject } from "@quorate/object";
import type { AdmissionRequest } from "../src/admission.ts";
import { account, allowing, pod } from "./support/admission-fixture.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const user: UserInfo = { name: "system:node:n1", uid: "", groups: ["system:nodes"], extra: {} };

function nodeObject(
  name: string,
  more: { labels?: Record<string, string>; spec?: object } = {},
): KubernetesObject {
  const { labels = {}, spec = {} } = more;
  return { kind: "Node", apiVersion: "v1", metadata: { name, labels }, spec } as never;
}

test(
  "a kubelet writes to its own Node alone, and not what steers workloads",
  withFixture(async (t, fixture) => {
    const own = nodeObject("n1", { labels: { "kubernetes.io/hostname": "n1", team: "a" } });
    const write = (object: KubernetesObject, more: Partial<AdmissionRequest> = {}) =>
      fixture.admit(object, { user, ...more });
    await t.notThrowsAsync(() => write(own));
    t.regex((await rejectionOf(t, () => write(nodeObject("n2")))).message, /not allowed to modify node "n2"/);
    const restricted = nodeObject("n1", { labels: { "node-restriction.kubernetes.io/tier": "gold" } });
    t.regex(
      (await rejectionOf(t, () => write(restricted))).message,
      /node-restriction\.kubernetes\.io\/tier/,
    );
    const tainted = nodeObject("n1", { spec: { taints: [{ key: "a", effect: "NoSchedule" }] } });
    const update = { operation: "UPDATE", oldObject: own } as const;
    t.regex((await rejectionOf(t, () => write(tainted, update))).message, /not allowed to modify taints/);
    await t.notThrowsAsync(() => fixture.admit(tainted, update), "others may");
  }),
);

test(
  "a kubelet makes mirror pods of its own, which refer to nothing in the API",
  withFixture(async (t, fixture) => {
    await fixture.add(account("default"));
    const own = await fixture.add(nodeObject("n1"));
    const owner = { apiVersion: "v1", kind: "Node", name: "n1", uid: own.metadata.uid!, controller: true };
    const mirror = (spec: Record<string, unknown>, ownerReferences = [owner]): KubernetesObject => ({
      ...pod({ nodeName: "n1", ...spec }),
      metadata: {
        name: "p",
        namespace: "default",
        annotations: { "kubernetes.io/config.mirror": "x" },
        ownerReferences,
      },
    });
    const write = (object: KubernetesObject) => fixture.admit(object, { user });
    await t.notThrowsAsync(() => write(mirror({})));
    t.regex(
      (await rejectionOf(t, () => write(pod({ nodeName: "n1" })))).message,
      /can only create mirror pods/,
    );
    t.regex(
      (await rejectionOf(t, () => write(mirror({ nodeName: "n2" })))).message,
      /spec\.nodeName set to itself/,
    );
    t.regex((await rejectionOf(t, () => write(mirror({}, [])))).message, /owner reference set to itself/);
    const impostor = [{ ...owner, uid: "other" }];
    t.regex((await rejectionOf(t, () => write(mirror({}, impostor)))).message, /UID mismatch/);
    const projecting = (source: object) =>
      write(mirror({ volumes: [{ name: "v", projected: { sources: [source] } }] }));
    await t.notThrowsAsync(() => projecting({ downwardAPI: {} }));
    t.regex((await rejectionOf(t, () => projecting({}))).message, /unknown source for projected volume "v"/);
    const volumes = [{ name: "v", csi: { driver: "d" } }];
    t.regex(
      (await rejectionOf(t, () => write(mirror({ volumes })))).message,
      /can not create pods that reference/,
    );
  }),
);

test(
  "a kubelet gets tokens for pods on its node, with the audiences that they ask for",
  withFixture(
    async (t, fixture) => {
      const sources = [{ serviceAccountToken: { path: "token", audience: "vault" } }];
      const stored = await fixture.add(
        pod({
          nodeName: "n1",
          serviceAccountName: "default",
          volumes: [{ name: "t", projected: { sources } }],
        }),
      );
      const accounts = fixture.schema.findResource("", "v1", "serviceaccounts")!;
      const ask = (audience: string, uid = stored.metadata.uid!) => {
        const boundObjectRef = { apiVersion: "v1", kind: "Pod", name: "p", uid };
        const spec = { audiences: [audience], boundObjectRef };
        const object = { kind: "TokenRequest", apiVersion: "authentication.k8s.io/v1", metadata: {}, spec };
        const target = { resource: accounts, subresource: "token", namespace: "default", name: "default" };
        const request = { ...fixture.request(stored), ...target, user, object: object as never };
        return fixture.admitRequest(request);
      };
      await t.notThrowsAsync(() => ask("vault"));
      t.regex((await rejectionOf(t, () => ask("vault", "other"))).message, /does not match the UID/);
      t.regex(
        (await rejectionOf(t, () => ask("bank"))).message,
        /not authorized to request tokens for audience "bank"/,
      );
    },
    {
      authorizer: {
        authorize: () => ({ decision: "noOpinion", reason: "" }),
        rulesOf: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
      },
    },
  ),
);

test(
  "a kubelet writes no part of a pod but its status, whatever roles it has",
  withFixture(async (t, fixture) => {
    await fixture.add(account("default"));
    const oldObject = pod({ nodeName: "n2", serviceAccountName: "default" });
    for (const subresource of ["ephemeralcontainers", "resize", "binding"]) {
      const write = () => fixture.admit(oldObject, { user, operation: "UPDATE", subresource, oldObject });
      t.regex((await rejectionOf(t, write)).message, /unexpected pod subresource/);
    }
  }),
);

test(
  "a pod's certificate names the true node and account, and a signer that is mounted or granted",
  withFixture(
    async (t, fixture) => {
      const uidOf = async (object: KubernetesObject) => (await fixture.add(object)).metadata.uid;
      const names = { nodeName: "n1", serviceAccountName: "default" };
      const spec = {
        ...{ ...names, podName: "p", signerName: "example.com/granted" },
        nodeUID: await uidOf(nodeObject("n1")),
        serviceAccountUID: await uidOf(account("default")),
        podUID: await uidOf(pod(names)),
      };
      const kind = { kind: "PodCertificateRequest", apiVersion: "certificates.k8s.io/v1" };
      const ask = (more: object) => () =>
        fixture.admit({ ...kind, metadata: { name: "r" }, spec: { ...spec, ...more } }, { user });
      await t.notThrowsAsync(ask({}));
      t.regex((await rejectionOf(t, ask({ nodeUID: "x" }))).message, /spec\.nodeUID/);
      t.regex((await rejectionOf(t, ask({ serviceAccountUID: "x" }))).message, /spec\.serviceAccountUID/);
      t.regex(
        (await rejectionOf(t, ask({ signerName: "example.com/x" }))).message,
        /no podCertificate volume/,
      );
    },
    { authorizer: allowing("request-serviceaccounts-podcertificate-signer example.com:granted default") },
  ),
);

test(
  "an in-tree volume has the token audiences of the CSI driver that serves it",
  withFixture(
    async (t, fixture) => {
      const driver = {
        metadata: { name: "ebs.csi.aws.com" },
        spec: { tokenRequests: [{ audience: "ebs" }] },
      };
      await fixture.add({ kind: "CSIDriver", apiVersion: "storage.k8s.io/v1", ...driver });
      const volumes = [{ name: "v", awsElasticBlockStore: { volumeID: "vol-1" } }];
      const { uid } = (await fixture.add(pod({ nodeName: "n1", volumes }))).metadata;
      const boundObjectRef = { apiVersion: "v1", kind: "Pod", name: "p", uid };
      const ask = (audiences: string[]) => () =>
        fixture.admit(account("a", { spec: { boundObjectRef, audiences } }), { user, subresource: "token" });
      await t.notThrowsAsync(ask(["ebs"]));
      t.regex((await rejectionOf(t, ask(["other"]))).message, /not authorized to request tokens/);
    },
    { authorizer: allowing() },
  ),
);

test(
  "the default plugins change no status update, so a kubelet's patch can share the spec",
  withFixture(async (t, { admission, schema }) => {
    for (const name of ["pods", "nodes"]) {
      const resource = schema.findResource("", "v1", name)!;
      t.true(admission.isReadOnly!({ operation: "UPDATE", resource, subresource: "status" }), name);
      t.false(admission.isReadOnly!({ operation: "CREATE", resource, subresource: "" }), name);
    }
  }),
);
