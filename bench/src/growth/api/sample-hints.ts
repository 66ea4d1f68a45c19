/** What validation asks of a sample and the kind tables don't say.  */

type Hints<Value> = Readonly<Record<string, (index: number) => Value>>;

const ip = (i: number) => `10.${(i >> 16) & 255}.${(i >> 8) & 255}.${i & 255}`;
const cidr = (i: number) => `${ip(i)}/32`;
const qualified = (i: number) => `a.io/a${i}`;

/** Strings by the name of their field, or of the list that they are in. */
export const STRING_HINTS: Hints<string> = {
  addresses: ip,
  apiVersion: () => "a.io/v1",
  cidr: () => "10.0.0.0/8",
  declaredFeatures: (i) => `A${String(i).padStart(7, "0")}`,
  except: cidr,
  admissionReviewVersions: (i) => `v${i + 1}`,
  nonResourceURLs: (i) => `/a${i}`,
  externalIPs: ip,
  finalizers: qualified,
  ip,
  loadBalancerSourceRanges: cidr,
  mountPath: (i) => `/a${i}`,
  nameservers: ip,
  podCIDRs: cidr,
  signerName: () => "a.io/a",
  status: () => "True",
  topologyKey: qualified,
};

const LABELS = { a: "b" };
const CONTAINERS = [{ name: "c", image: "i" }];
const template = (restartPolicy: string) => ({
  metadata: { labels: LABELS },
  spec: { containers: CONTAINERS, restartPolicy },
});
const workload = () => ({ selector: { matchLabels: LABELS }, template: template("Always") });
const rule = (i: number) => ({
  operations: ["CREATE"],
  apiGroups: ["a.io"],
  apiVersions: ["v1"],
  resources: [`a${i}`],
});
const webhook = (i: number) => ({
  name: `a${i}.a.io`,
  clientConfig: { service: { namespace: "default", name: "absent" } },
  admissionReviewVersions: ["v1"],
  sideEffects: "None",
});
const expression = (i: number) => ({ expression: `${i} >= 0` });
const constraints = () => ({ matchConstraints: { resourceRules: [rule(0)] } });
const role = () => ({
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "absent" },
});
const inValues = () => ({ operator: "In", values: ["a"] });
const STORAGE = { storage: "1" };
const CLAIM = { accessModes: ["ReadWriteOnce"], resources: { requests: STORAGE } };

/** Fields of structs, by their Go names. */
export const STRUCT_HINTS: Hints<object> = {
  APIServiceSpec: () => ({ group: "a.io", version: "v1" }),
  AuditAnnotation: () => ({ valueExpression: "'a'" }),
  ClusterRoleBinding: role,
  Container: () => ({ image: "i" }),
  ContainerPort: (i) => ({ name: `p${i}` }),
  CronJobSpec: () => ({ schedule: "@daily", jobTemplate: { spec: { template: template("Never") } } }),
  CustomResourceColumnDefinition: () => ({ type: "string", jsonPath: ".a" }),
  CustomResourceDefinitionVersion: (i) => ({
    name: `v${i + 1}`,
    storage: i === 0,
    schema: { openAPIV3Schema: { type: "object" } },
  }),
  DaemonSetSpec: workload,
  DeploymentSpec: workload,
  DownwardAPIVolumeFile: () => ({ fieldRef: { fieldPath: "metadata.name" } }),
  EndpointSlice: () => ({ addressType: "IPv4" }),
  EndpointSubset: (i) => ({ addresses: [{ ip: ip(i) }] }),
  EnvFromSource: (i) => ({ configMapRef: { name: `a${i}` } }),
  EphemeralContainer: () => ({ image: "i" }),
  FlowSchemaSpec: () => ({ matchingPrecedence: 9999 }),
  HPAScalingPolicy: () => ({ type: "Pods", periodSeconds: 1 }),
  HTTPIngressPath: (i) => ({ path: `/a${i}`, backend: { service: { name: "a", port: { number: 1 } } } }),
  HorizontalPodAutoscalerSpec: () => ({ scaleTargetRef: { apiVersion: "apps/v1", kind: "A", name: "a" } }),
  IngressSpec: () => ({ defaultBackend: { service: { name: "a", port: { number: 1 } } } }),
  JSONSchemaProps: () => ({ type: "object" }),
  JobSpec: () => ({ template: template("Never") }),
  LabelSelectorRequirement: inValues,
  LimitRangeItem: (i) => ({ type: qualified(i) }),
  MatchCondition: expression,
  MetricSpec: () => ({
    type: "Resource",
    resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 1 } },
  }),
  MutatingAdmissionPolicyBindingSpec: () => ({ policyName: "absent" }),
  MutatingAdmissionPolicySpec: () => ({
    ...constraints(),
    reinvocationPolicy: "Never",
    mutations: [{ patchType: "JSONPatch", jsonPatch: { expression: "[JSONPatch{}]" } }],
  }),
  MutatingWebhook: webhook,
  Mutation: () => ({ patchType: "JSONPatch", jsonPatch: { expression: "[JSONPatch{}]" } }),
  NamedRuleWithOperations: rule,
  NetworkPolicyPeer: () => ({ ipBlock: { cidr: "10.0.0.0/8" } }),
  NodeSelectorRequirement: inValues,
  NonResourcePolicyRule: (i) => ({ verbs: ["get"], nonResourceURLs: [`/a${i}`] }),
  PersistentVolumeClaim: (i) => ({ metadata: { name: `a${i}` }, spec: CLAIM }),
  PersistentVolumeClaimSpec: () => CLAIM,
  PersistentVolumeSpec: () => ({
    accessModes: ["ReadWriteOnce"],
    capacity: STORAGE,
    csi: { driver: "a", volumeHandle: "a" },
  }),
  PodAffinityTerm: () => ({ labelSelector: {} }),
  PodResourceClaim: () => ({ resourceClaimName: "a" }),
  PodSpec: () => ({ containers: CONTAINERS, volumes: [{ name: "a0" }] }),
  PodTemplate: () => ({ template: template("Always") }),
  PolicyRule: (i) => ({ apiGroups: ["a.io"], resources: [`a${i}`] }),
  PolicyRulesWithSubjects: () => ({ nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/a"] }] }),
  PriorityLevelConfigurationSpec: () => ({ type: "Limited", limited: { limitResponse: { type: "Reject" } } }),
  ReplicaSetSpec: workload,
  ReplicationControllerSpec: () => ({ template: template("Always") }),
  ResourceHealth: () => ({ health: "Healthy" }),
  ResourcePolicyRule: () => ({ verbs: ["get"], clusterScope: true }),
  RoleBinding: role,
  RuleWithOperations: rule,
  ScopedResourceSelectorRequirement: () => ({ scopeName: "PriorityClass", ...inValues() }),
  SecretVolumeSource: () => ({ secretName: "a" }),
  ServiceCIDRSpec: () => ({ cidrs: ["10.200.0.0/24"] }),
  ServiceSpec: () => ({ type: "LoadBalancer", allocateLoadBalancerNodePorts: false, ports: [{ port: 1 }] }),
  StatefulSetSpec: workload,
  Subject: (i) => ({ kind: "User", name: `a${i}`, user: { name: `a${i}` } }),
  Toleration: (i) => ({ key: `a${i}`, operator: "Exists" }),
  TopologySelectorTerm: (i) => ({ matchLabelExpressions: [{ key: "a", values: [`a${i}`] }] }),
  TopologySpreadConstraint: () => ({ labelSelector: {} }),
  ValidatingAdmissionPolicyBindingSpec: () => ({ policyName: "absent", validationActions: ["Audit"] }),
  ValidatingAdmissionPolicySpec: () => ({ ...constraints(), validations: [expression(0)] }),
  ValidatingWebhook: webhook,
  Validation: expression,
  ValidationRule: (i) => ({ rule: `${i} >= 0` }),
  Variable: expression,
  VolumeAttachmentSpec: () => ({ source: { persistentVolumeName: "a" } }),
  VolumeMount: () => ({ name: "a0" }),
};
