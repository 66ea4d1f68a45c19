/** The containers of pods. */
import { cases, long, times } from "../../src/cases.ts";
import { container, containersWith, POD, sized, TEMPLATE } from "./base.ts";

const exec = { command: ["true"] };
const rule = { action: "Restart", exitCodes: { operator: "In", values: [1] } };

export default cases({}, (c) => {
  const pod = c.kind(POD).at("spec");
  const template = c.kind(TEMPLATE).at("template.spec");
  const vary = (key: string, values: unknown[], title = key) => pod.create(title, { containers: containersWith(key, values) });
  const variables = (title: string, sources: object[], more = {}) => pod.create(title, { ...more, "containers[0].env": sources.map((valueFrom, index) => ({ name: `V${index}`, valueFrom })) });

  pod.create("the smallest pod", {});
  pod.create("no containers", { containers: undefined });
  pod.create("names", { containers: [{}, {}, container("A"), container("a"), container("a")], initContainers: [container("a"), container(""), container("i"), container("i")] });
  vary("image", [" a", "a\n", "a\u0085", "a b"]);
  vary("image", ["a", "a:latest", `a@sha256:${long(64)}`, "A"], "default pull policies");
  pod.create("a padded image of an init container", { initContainers: [{ name: "i", image: "a " }] });
  template.create("a template's image may be blank", { "containers[0].image": " " });
  vary("imagePullPolicy", ["Sometimes"]);
  vary("terminationMessagePolicy", ["Logs", "FallbackToLogsOnError"]);

  vary("ports", [[{}, { containerPort: 65536, hostPort: -1, protocol: "tcp" }, { name: "A_", containerPort: 1 }, { name: "a", containerPort: 2 }, { name: "a", containerPort: 3 }], [{ containerPort: 1, hostPort: 9 }], [{ containerPort: 2, hostPort: 9 }, { containerPort: 2, hostPort: 9, protocol: "UDP" }]]);
  pod.create("host ports of init containers", { initContainers: containersWith("ports", [[{ containerPort: 1, hostPort: 9 }], [{ containerPort: 1, hostPort: 9 }, { containerPort: 2, hostPort: 9 }]]) });
  vary("ports", [[{ name: "web", containerPort: 80, hostIP: "10.0.0.1" }, { containerPort: 80, hostPort: 80 }], [{ name: "web", containerPort: 80, hostPort: 80, hostIP: "10.0.0.1" }, { containerPort: 81 }, { containerPort: 81 }]], "ports that warn");
  for (const [name, subject] of Object.entries({ pod, template })) {
    subject.create(`host network of a ${name}`, { hostNetwork: true, "containers[0].ports": [{ containerPort: 80 }], initContainers: [container("i", { ports: [{ containerPort: 81 }] })] });
    subject.create(`another hostPort on the host network of a ${name}`, { hostNetwork: true, "containers[0].ports": [{ containerPort: 80, hostPort: 81 }] });
  }

  vary("env", [[{}, { name: "a=b" }, { name: "é" }, { name: "1 ok" }, { name: "a", value: "v", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }]]);
  vary("env", [[{ name: "A", value: "1" }, { name: "A", value: "$(A)2" }, { name: "A", value: "$(A)" }, { name: "A" }, { name: "A", valueFrom: { fieldRef: { fieldPath: "spec.host" } } }]], "variables that hide others");
  variables("sources", [{}, { configMapKeyRef: { name: "a", key: "k" }, secretKeyRef: { name: "a", key: "k" } }, { configMapKeyRef: {} }, { secretKeyRef: {} }, { configMapKeyRef: { name: "A", key: "a b" } }, { secretKeyRef: { name: "a-", key: ".." } }]);
  variables("fields", [...["", "spec.x", "spec.restartPolicy", "spec.schedulerName", "metadata.labels", "metadata.labels['a b']", "metadata.labels['']", "metadata.annotations['A.B/c']", "metadata.labels['A.B/c']", "spec.nodeName['a']", "['a']", "metadata.labels['a']['b']", "status.podIPs"].map((fieldPath) => ({ fieldRef: { fieldPath } })), { fieldRef: { apiVersion: "v2", fieldPath: "metadata.name" } }]);
  variables("resources", [{ resource: "" }, { resource: "cpu", divisor: "3" }, ...["limits.cpu", "requests.memory", "limits.ephemeral-storage", "requests.hugepages-2Mi"].flatMap((resource) => [{ resource, divisor: "3" }, { resource, divisor: "1000m" }])].map((resourceFieldRef) => ({ resourceFieldRef })));
  const volumes = [{ name: "dir" }, { name: "host", hostPath: { path: "/" } }];
  variables("files", [{}, { key: "a=", volumeName: "A", path: "../a" }, { key: "k", volumeName: "host", path: "a" }].map((fileKeyRef) => ({ fileKeyRef })), { volumes });
  variables("a valid file", [{ fileKeyRef: { key: "k", volumeName: "dir", path: "a" } }], { volumes });
  vary("envFrom", [[{}, { prefix: "a=", configMapRef: {}, secretRef: {} }, { configMapRef: { name: "A" } }, { secretRef: { name: "B" } }, { prefix: "1", secretRef: { name: "a-" } }]]);

  vary("livenessProbe", [{}, { exec: {}, httpGet: { port: 1 }, tcpSocket: { port: 1 }, grpc: { port: 1 } }, { exec, initialDelaySeconds: -1, timeoutSeconds: -1, periodSeconds: -1, successThreshold: -1, failureThreshold: -1, terminationGracePeriodSeconds: 0 }, { httpGet: { port: "A_", scheme: "FTP", httpHeaders: [{ name: "a b" }] } }, { httpGet: {} }, { tcpSocket: { port: 65536 } }, { grpc: { port: 0 } }]);
  vary("readinessProbe", [{ exec, successThreshold: 2, terminationGracePeriodSeconds: 1 }]);
  vary("startupProbe", [{ exec, successThreshold: 2 }]);
  vary("startupProbe", [{ httpGet: { port: "web" } }, { grpc: { port: 1 } }], "defaults of probes");
  vary("lifecycle", [{ postStart: {}, preStop: { exec, sleep: { seconds: 1 } } }, ...[-1, 0, 30, 31].map((seconds) => ({ preStop: { sleep: { seconds } } })), { postStart: { tcpSocket: {} } }]);
  const handlers = { lifecycle: { preStop: {} }, livenessProbe: {}, readinessProbe: { exec }, startupProbe: { exec } };
  pod.create("handlers of init containers", { initContainers: [container("plain", handlers), container("sidecar", { ...handlers, restartPolicy: "Always" })] });

  const policies = [{ restartPolicy: "" }, { restartPolicy: "Often" }, { restartPolicyRules: [{}] }, { restartPolicy: "Never", restartPolicyRules: [{}, { action: "Stop", exitCodes: {} }, { ...rule, exitCodes: { operator: "NotIn", values: times(256, (n) => n) } }] }, { restartPolicy: "Always", restartPolicyRules: times(21, () => rule) }];
  pod.create("restart rules", { containers: policies.map((more, index) => container(`c${index}`, more)), initContainers: policies.map((more, index) => container(`i${index}`, more)) });
  pod.create("valid restart rules", { "containers[0].restartPolicy": "OnFailure", initContainers: [container("i", { restartPolicy: "Always", restartPolicyRules: [{ ...rule, action: "RestartAllContainers" }] })] });
  const restarts = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
  vary("resizePolicy", [[{}, { resourceName: "pods", restartPolicy: "Often" }, ...restarts, ...restarts]]);
  pod.create("a restart on resize in a pod that never restarts", { restartPolicy: "Never", "containers[0].resizePolicy": restarts });
  pod.create("a restart on resize of an init container", { initContainers: [container("i", { resizePolicy: restarts }), container("s", { resizePolicy: restarts, restartPolicy: "Always" })] });

  template.create("resource names and amounts", { containers: containersWith("resources", ["a b", "gpu", "pods", "requests.hugepages-2Mi", "requests.a.b/c", `${long(62)}.${long(62)}.${long(62)}.${long(62)}/a`, "a.kubernetes.io/b", "a/b/c"].map((name) => ({ limits: { [name]: "1" }, requests: { [name]: "1" } }))) });
  vary("resources", [{ limits: { cpu: "-1" } }, { limits: { "a.b/c": "500m" } }, { requests: { cpu: "2" }, limits: { cpu: "1" } }, { requests: { "a.b/c": "1" } }, { requests: { "a.b/c": "1" }, limits: { "a.b/c": "2" } }, { limits: { "hugepages-2Mi": "2Mi" } }, ...["2Mi", "x", "0", "1m"].map((size) => ({ limits: { cpu: "1", [`hugepages-${size}`]: "3Mi" } }))]);
  vary("resources", [{ requests: { memory: "1500m", "ephemeral-storage": "1e-3" }, limits: { memory: "2500m", "ephemeral-storage": "1.5", cpu: "0.0001" } }], "fractional bytes");
  for (const [title, resources] of Object.entries({ Guaranteed: sized("1", "1Gi"), "equal in other units": { requests: { cpu: "1", memory: "1Ki" }, limits: { cpu: "1000m", memory: "1024" } }, zero: sized("0", "0"), "only CPU": { limits: { cpu: "1" } }, "only storage": { limits: { "ephemeral-storage": "1" } } })) vary("resources", [resources], `QoS class: ${title}`);
  vary("resources", [sized("1", "1Gi"), {}], "QoS class: mixed");
  const claims = [{ name: "a", resourceClaimName: "a" }, { name: "b", resourceClaimTemplateName: "b" }];
  vary("resources", [{ claims: [{ name: "a" }] }], "a claim that the pod lacks");
  pod.create("claims of a container", { resourceClaims: claims, containers: containersWith("resources", [[{}, { name: "x" }, { name: "a" }, { name: "a", request: "r" }], [{ name: "b", request: "R" }, { name: "b", request: "r" }, { name: "b", request: "r" }, { name: "b" }]].map((list) => ({ claims: list }))) });
  pod.create("claims of a pod", { resourceClaims: [...claims, claims[0], {}, { name: "C", resourceClaimName: "C", resourceClaimTemplateName: "" }] });

  const small = { "containers[0].resources": { requests: { cpu: "1", memory: "1Gi" }, limits: { cpu: "2", memory: "2Gi", "hugepages-2Mi": "4Mi" } }, initContainers: [container("s", { restartPolicy: "Always", resources: { limits: { cpu: "1" } } })] };
  pod.each("resources", [{}, { limits: { cpu: "1" } }, { requests: { cpu: "1" } }, sized("1", "1Gi"), { limits: { cpu: "-1" } }, { limits: { "ephemeral-storage": "1" } }, { limits: { gpu: "1" } }, { claims: [{ name: "a" }] }, { limits: { "hugepages-2Mi": "2Mi" } }, { requests: { cpu: "2" }, limits: { cpu: "1" } }]);
  for (const resources of [{ limits: { cpu: "8" } }, { requests: { cpu: "5" } }, { requests: { cpu: "1" } }, { limits: { cpu: "1" } }, { limits: { memory: "4Gi", "hugepages-2Mi": "2Mi" } }, { requests: { memory: "4Gi", "hugepages-2Mi": "8Mi" } }]) pod.create(`containers within ${JSON.stringify(resources)}`, { ...small, resources });
  template.create("a template's own resources get no defaults", { ...small, resources: { limits: { cpu: "8" } } });
  template.each("overhead", [{ cpu: "-1" }, { gpu: "1" }, { "hugepages-2Mi": "3Mi" }, { memory: "1500m", "ephemeral-storage": "1m" }]);
});
