/** Requests for a kubelet or a pod, as far as they end before a connection is made. */
import { cases } from "../../src/cases.ts";

const spec = { containers: [{ name: "c", image: "i" }] };
const pod = (name: string, more: object = {}, status?: object) => ({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec: { ...spec, ...more }, status });
const node = (name: string, status?: object) => ({ apiVersion: "v1", kind: "Node", metadata: { name }, status });

export default cases({}, (c) => {
  c.given(node("connect-no-address"));
  c.given(pod("no-address"));
  c.given(pod("loopback", {}, { podIP: "127.0.0.1", podIPs: [{ ip: "127.0.0.1" }] }));
  c.given(pod("with-port", { containers: [{ name: "c", image: "i", ports: [{ containerPort: 80 }] }] }));
  c.given(pod("unknown-node", { nodeName: "connect-absent" }));
  c.given(pod("node-without-address", { nodeName: "connect-no-address" }));
  for (const name of ["absent", "no-address", "no-address:80", "https:no-address:443", "ftp:no-address:21", "a:b:c:d", "with-port", "loopback"]) {
    c.request(`proxy to pod ${name}`, `GET /api/v1/namespaces/{ns}/pods/${name}/proxy/`);
  }
  for (const name of ["connect-absent", "connect-no-address", "connect-no-address:80", "ftp:connect-no-address:21", "a:b:c:d"]) {
    c.request(`proxy to node ${name}`, `GET /api/v1/nodes/${name}/proxy/`);
  }
  for (const name of ["unknown-node", "node-without-address"]) {
    for (const sub of ["log", "exec?command=ls&stdout=true", "attach?stdout=true", "portforward?ports=80"]) {
      c.request(`${sub} of ${name}`, `GET /api/v1/namespaces/{ns}/pods/${name}/${sub}`);
    }
  }
});
