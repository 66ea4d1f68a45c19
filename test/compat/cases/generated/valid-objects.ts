/** A valid object of each built-in kind, for the generators to change. Keys are kinds, or `<apiVersion> <kind>`. */
import type { ValidObjects } from "../../src/generate/builtin-cases.ts";

const CSR = "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHTE1EOENBUUF3RERFS01BZ0dBMVVFQXd3QllUQXFNQVVHQXl0bGNBTWhBRksxeUpvNUpCTkRCQXNiRUJQbwpSRE15eFdsaWgyMDRlN1NHa2s0MUN0YzBvQUF3QlFZREsyVndBMEVBcm9CalJjM3ZudFlmK3VzeDYwblM3MG1YCmV5ckE3eFRyVTVTeVhFd01MVXdtTkJsbVorUTR6MitmdFV2dVduaGFLOEVreFVvWDFQTXBXQUU4SW5RNENBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==";
const STUB_CSR = "MIGLMD8CAQAwDDEKMAgGA1UEAwwBYTAqMAUGAytlcAMhAFK1yJo5JBNDBAsbEBPoRDMyxWlih204e7SGkk41Ctc0oAAwBQYDK2VwA0EAroBjRc3vntYf+usx60nS70mXeyrA7xTrU5SyXEwMLUwmNBlmZ+Q4z2+ftUvuWnhaK8EkxUoX1PMpWAE8InQ4CA==";
const CA = "-----BEGIN CERTIFICATE-----\nMIIBLjCB4aADAgECAhQHJiV7O3Shv/w/OXolzWH9RzFgpTAFBgMrZXAwDDEKMAgG\nA1UEAwwBYTAgFw0yNjEyMjUyMzI3MzZaGA8yMTI2MTIwMTIzMjczNlowDDEKMAgG\nA1UEAwwBYTAqMAUGAytlcAMhAFK1yJo5JBNDBAsbEBPoRDMyxWlih204e7SGkk41\nCtc0o1MwUTAdBgNVHQ4EFgQUd94vFP0dSYV3kX/uuse9uXr5wuIwHwYDVR0jBBgw\nFoAUd94vFP0dSYV3kX/uuse9uXr5wuIwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD\nQQCFYBjpHestlqlQtXr1v60BvLsWmuuUadBhTdRzQuzWbw4L1k3yGrk3iHnLeICz\nj/QjnTevQcTg2pPEM9PQhgQO\n-----END CERTIFICATE-----\n";
const UID = "00000000-0000-4000-8000-000000000001";
const TIME = "2020-01-02T03:04:05Z";
const MICRO_TIME = "2020-01-02T03:04:05.000006Z";
const labels = { app: "a" };
const selector = { matchLabels: labels };
const container = { name: "c", image: "i:1", ports: [{ name: "http", containerPort: 80 }], env: [{ name: "A", value: "a" }], resources: { requests: { cpu: "1" }, limits: { cpu: "2" } } };
const podSpec = { containers: [{ ...container, volumeMounts: [{ name: "v", mountPath: "/v" }], readinessProbe: { httpGet: { port: 80 } } }], volumes: [{ name: "v", emptyDir: {} }] };
const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i:1" }] } };
const jobSpec = { template: { spec: { ...template.spec, restartPolicy: "Never" } } };
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const rule = { apiGroups: ["none.example.com"], apiVersions: ["v1"], resources: ["things"], operations: ["CREATE"] };
const webhooks = [{ name: "a.example.com", clientConfig: { service: { namespace: "n", name: "s" } }, rules: [rule], sideEffects: "None", admissionReviewVersions: ["v1"] }];
const rules = [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }];
const subjects = [{ kind: "User", name: "u" }, { kind: "ServiceAccount", name: "s", namespace: "n" }];
const access = { resourceAttributes: { verb: "get", resource: "pods" } };
const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "d" };
const request = { deviceClassName: "gpu", selectors: [{ cel: { expression: "true" } }] };
const devices = { requests: [{ name: "r", exactly: request }] };
const oldDevices = { requests: [{ name: "r", ...request }] };
const slice = { driver: "d.example.com", nodeName: "n", pool: { name: "p", generation: 1, resourceSliceCount: 1 } };
const device = { attributes: { model: { string: "m" } }, capacity: { memory: { value: "1Gi" } } };
const backend = { service: { name: "s", port: { number: 80 } } };
const target = { pod: { name: "p", uid: UID } };
const workloadRef = { workloadName: "w", templateName: "t" };

export const VALID_OBJECTS: ValidObjects = {
  Binding: { target: { kind: "Node", name: "n" } },
  ConfigMap: { data: { a: "b" }, binaryData: { c: "ZA==" } },
  Endpoints: { subsets: [{ addresses: [{ ip: "10.1.2.3" }], ports: [{ name: "http", port: 80 }] }] },
  "v1 Event": { involvedObject: { kind: "Pod", name: "p", namespace: "{ns}" }, reason: "R", message: "m", type: "Normal" },
  "events.k8s.io/v1 Event": { eventTime: MICRO_TIME, regarding: { kind: "Pod", name: "p", namespace: "{ns}" }, reportingController: "a.b/c", reportingInstance: "i", action: "A", reason: "R", type: "Normal" },
  LimitRange: { spec: { limits: [{ type: "Container", min: { cpu: "1m" }, max: { cpu: "8" } }] } },
  Namespace: { metadata: { name: "{ns}-subject" }, spec: {} },
  Node: { spec: { podCIDR: "10.1.0.0/24", taints: [{ key: "a", effect: "NoSchedule" }] } },
  PersistentVolumeClaim: { spec: claimSpec },
  PersistentVolume: { spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, csi: { driver: "d.example.com", volumeHandle: "h" } } },
  Pod: { spec: { ...podSpec, automountServiceAccountToken: false } },
  PodTemplate: { template: { spec: podSpec } },
  ReplicationController: { spec: { selector: labels, template } },
  ResourceQuota: { spec: { hard: { "count/things.example.com": "1" } } },
  Secret: { data: { a: "Yg==" } },
  ServiceAccount: { secrets: [{ name: "s" }] },
  Service: { spec: { clusterIP: "10.96.0.200", selector: labels, ports: [{ name: "http", port: 80 }] } },
  APIService: { metadata: { name: "v1.generated.example.com" }, spec: { group: "generated.example.com", version: "v1", groupPriorityMinimum: 100, versionPriority: 10 } },
  ControllerRevision: { revision: 1, data: { a: 1 } },
  DaemonSet: { spec: { selector, template } },
  Deployment: { spec: { selector, template } },
  ReplicaSet: { spec: { selector, template } },
  StatefulSet: { spec: { selector, template, serviceName: "s", volumeClaimTemplates: [{ metadata: { name: "v" }, spec: claimSpec }] } },
  SelfSubjectReview: { metadata: { name: undefined } },
  TokenReview: { metadata: { name: undefined }, spec: { token: "t" } },
  LocalSubjectAccessReview: { metadata: { name: undefined }, spec: { user: "u", resourceAttributes: { ...access.resourceAttributes, namespace: "{ns}" } } },
  SelfSubjectAccessReview: { metadata: { name: undefined }, spec: access },
  SelfSubjectRulesReview: { metadata: { name: undefined }, spec: { namespace: "n" } },
  SubjectAccessReview: { metadata: { name: undefined }, spec: { user: "u", ...access } },
  "autoscaling/v1 HorizontalPodAutoscaler": { spec: { scaleTargetRef, maxReplicas: 3 } },
  HorizontalPodAutoscaler: { spec: { scaleTargetRef, maxReplicas: 3, metrics: [{ type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } } }] } },
  CronJob: { spec: { schedule: "0 * * * *", jobTemplate: { spec: jobSpec } } },
  Job: { spec: jobSpec },
  CertificateSigningRequest: { spec: { request: CSR, signerName: "a.example.com/s", usages: ["client auth"] } },
  ClusterTrustBundle: { spec: { trustBundle: CA } },
  PodCertificateRequest: { spec: { signerName: "a.example.com/s", podName: "p", podUID: UID, serviceAccountName: "s", serviceAccountUID: UID, nodeName: "n", nodeUID: UID, stubPKCS10Request: STUB_CSR } },
  IngressClass: { spec: { controller: "a.example.com/c", parameters: { kind: "K", name: "n" } } },
  Ingress: { spec: { tls: [{ hosts: ["a.example.com"], secretName: "s" }], rules: [{ host: "a.example.com", http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }] } },
  IPAddress: { metadata: { name: "192.0.2.1" }, spec: { parentRef: { resource: "things", name: "t" } } },
  NetworkPolicy: { spec: { podSelector: selector, ingress: [{ ports: [{ port: 80 }], from: [{ ipBlock: { cidr: "10.0.0.0/8" } }] }] } },
  ServiceCIDR: { spec: { cidrs: ["192.0.2.0/24"] } },
  PodDisruptionBudget: { spec: { selector, minAvailable: 1 } },
  ClusterRoleBinding: { subjects, roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "r" } },
  ClusterRole: { rules },
  RoleBinding: { subjects, roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "r" } },
  Role: { rules },
  CSIDriver: { spec: { tokenRequests: [{ audience: "a" }] } },
  CSINode: { spec: { drivers: [{ name: "d.example.com", nodeID: "n", topologyKeys: ["a.b/zone"] }] } },
  CSIStorageCapacity: { storageClassName: "s", capacity: "1Gi", nodeTopology: selector },
  StorageClass: { provisioner: "a.example.com/p", parameters: { a: "b" } },
  VolumeAttachment: { spec: { attacher: "d.example.com", nodeName: "n", source: { persistentVolumeName: "v" } } },
  VolumeAttributesClass: { driverName: "d.example.com", parameters: { a: "b" } },
  MutatingAdmissionPolicy: { spec: { matchConstraints: { resourceRules: [rule] }, reinvocationPolicy: "Never", mutations: [{ patchType: "JSONPatch", jsonPatch: { expression: "[JSONPatch{op: 'remove', path: '/a'}]" } }] } },
  MutatingAdmissionPolicyBinding: { spec: { policyName: "p" } },
  MutatingWebhookConfiguration: { webhooks },
  ValidatingAdmissionPolicy: { spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: "true" }] } },
  ValidatingAdmissionPolicyBinding: { spec: { policyName: "p", validationActions: ["Deny"] } },
  ValidatingWebhookConfiguration: { webhooks },
  CustomResourceDefinition: { metadata: { name: "things.generated.example.com" }, spec: { group: "generated.example.com", scope: "Namespaced", names: { plural: "things", kind: "Thing" }, versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", properties: { spec: { type: "object" } } } } }] } },
  PriorityClass: { value: 5 },
  PodGroup: { spec: { workloadRef, schedulingPolicy: { gang: { minCount: 2 } } } },
  CompositePodGroup: { spec: { workloadRef, schedulingPolicy: { basic: {} } } },
  Workload: { spec: { podGroupTemplates: [{ name: "t", schedulingPolicy: { basic: {} } }] } },
  Lease: { spec: { holderIdentity: "h", leaseDurationSeconds: 15, renewTime: MICRO_TIME } },
  LeaseCandidate: { spec: { leaseName: "l", binaryVersion: "1.2.3", emulationVersion: "1.2.0", strategy: "a.example.com/s" } },
  RuntimeClass: { handler: "h", overhead: { podFixed: { cpu: "1" } } },
  EndpointSlice: { addressType: "IPv4", endpoints: [{ addresses: ["10.1.2.3"] }], ports: [{ name: "http", port: 80 }] },
  DeviceClass: { spec: { selectors: request.selectors } },
  DeviceTaintRule: { spec: { deviceSelector: { driver: "d.example.com" }, taint: { key: "a", effect: "NoSchedule", timeAdded: TIME } } },
  ResourceClaim: { spec: { devices } },
  ResourceClaimTemplate: { spec: { spec: { devices } } },
  ResourceSlice: { spec: { ...slice, devices: [{ name: "d", ...device }] } },
  "resource.k8s.io/v1beta1 ResourceClaim": { spec: { devices: oldDevices } },
  "resource.k8s.io/v1beta1 ResourceClaimTemplate": { spec: { spec: { devices: oldDevices } } },
  "resource.k8s.io/v1beta1 ResourceSlice": { spec: { ...slice, devices: [{ name: "d", basic: device }] } },
  ResourcePoolStatusRequest: { spec: { driver: "d.example.com" } },
  FlowSchema: { spec: { priorityLevelConfiguration: { name: "global-default" }, rules: [{ subjects: [{ kind: "User", user: { name: "u" } }], resourceRules: [{ ...rules[0], clusterScope: true }] }] } },
  PriorityLevelConfiguration: { spec: { type: "Limited", limited: { limitResponse: { type: "Queue", queuing: {} } } } },
  StorageVersion: { metadata: { name: "example.com.things" }, spec: {} },
  StorageVersionMigration: { spec: { resource: { group: "example.com", resource: "things" } } },
  EvictionRequest: { spec: { target, requester: "a.example.com/r", intent: "Eviction" } },
  Eviction: { spec: { target } },
};
