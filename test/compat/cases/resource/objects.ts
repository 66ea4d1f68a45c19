/** Objects and cases that several files of the group share. */
import { long, type Script, times } from "../../src/cases.ts";

export const V1 = "resource.k8s.io/v1";
export const DRIVER = "gpu.example.com";
export const UUID = "00000000-0000-4000-8000-00000000000a";
const OFF = ["DeclarativeValidationBeta", "DRAConsumableCapacity", "DRADeviceBindingConditions", "DRADeviceTaintRules", "DRADeviceTaints", "DRAFractionalCapacityRange", "DRAPartitionableDevices"];
/** A profile that serves Workloads and ResourcePoolStatusRequests, with the gates of single fields off. */
export const GATES_OFF = { flags: [`--feature-gates=GenericWorkload=true,DRAResourcePoolStatus=true,${OFF.map((gate) => `${gate}=false`)}`, "--runtime-config=scheduling.k8s.io/v1beta1=true,resource.k8s.io/v1alpha3=true"] };
export const request = { name: "gpu", exactly: { deviceClassName: "gpus" } };
export const claim = { apiVersion: V1, kind: "ResourceClaim", spec: { devices: { requests: [request] } } };
export const slice = { apiVersion: V1, kind: "ResourceSlice", spec: { driver: DRIVER, pool: { name: "p", generation: 1, resourceSliceCount: 1 }, nodeName: "n", devices: [{ name: "d" }] } };
export const result = { request: "gpu", driver: DRIVER, pool: "p", device: "d" };
export const allocated = { "status.allocation": { devices: { results: [result] } } };
export const condition = (type: string, status = "True", reason = "Because") => ({ type, status, reason, message: "", lastTransitionTime: "2020-01-01T00:00:00Z" });
export const cel = (expression: string) => ({ cel: { expression } });
export const opaque = (parameters: unknown, driver = DRIVER) => ({ opaque: { driver, parameters } });
export const onNode = { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n"] }] }] };
export const tolerations = [{ key: "a b" }, { operator: "Exists", value: "v" }, { key: "k", value: "a b" }, { operator: "Near" }, { key: "k", effect: "Later" }, { operator: "Exists", effect: "None" }];
export const attributeNames = ["a.io/x", "x", "", "/x", "a.io/", "A.io/x", "a_b/x", "a.io/1", `a.io/${long(33)}`, `${long(64)}/x`, "a/b/c", "x-y"];
export const poolNames = ["a/b.c", "", "A", "a//b", long(254), `${long(200)}/${long(60)}`];
export const driverNames = ["Example.COM", "", "a_b", long(64), long(254)];

const attribute = 'device.attributes["a.io"].x';
const nested = (depth: number) => `${times(depth, (i) => `device.attributes.all(k${i}, `).join("")}true${")".repeat(depth)}`;

/** The CEL environment of device selectors, which depends on gates. */
export function selectorCases(c: Script): void {
  const selectors = c.kind({ apiVersion: V1, kind: "DeviceClass", spec: { selectors: [cel("true")] } }).at("spec.selectors[0].cel");
  selectors.each("expression", [
    "", "1 +", "1", "device.driver", "dyn(true)", "device.nothing", "self.x", "[true]", "bool('maybe')", "device.driver.matches('(')",
    'device.driver == "a"', "device.allowMultipleAllocations", attribute, `[${attribute}]`, `${attribute} == 1`, `${attribute} > 1 && ${attribute}.startsWith("a")`, `${attribute}.y.z`,
    `${attribute}.all(v, v > 0)`, `${attribute}.includes(1)`, `1 in ${attribute}`, `${attribute}[0] == 1`, `has(${attribute})`, `${attribute} + 1`, `!${attribute}`, `true ? ${attribute} : true`,
    'device.attributes["a.io"].?x.orValue(false)', '"x" in device.attributes["a.io"]', `${attribute}.isGreaterThan(semver("1.0.0"))`, `${attribute}.matches("^a+$")`, `size(${attribute}) > 0`,
    'device.capacity["a.io"].m.compareTo(quantity("1Gi")) >= 0', 'device.capacity["a.io"].m == quantity("1Gi")', 'device.capacity["a.io"].m > 1', 'device.capacity["a.io"].m',
    'cel.bind(a, device.attributes["a.io"], a.x && a.y.contains("z"))', "cel.bind(a.b, 1, true)", "cel.bind(a, 1, a)", "other.bind(a, 1, true)",
    'device.attributes.a.x.contains("z")', 'device.attributes["a.io"].exists(k, k.contains("z") && device.attributes["a.io"][k].contains(k))', "device.attributes.all(d, names, names.all(n, v, v.contains(n) || d.contains(n)))",
    `${attribute}.split(",").all(part, part.size() > 0)`, `${attribute}.lowerAscii().contains("a")`, `string(${attribute}).contains("a")`, '"%s".format([device.driver]) == "a"', `"%d".format([${attribute}]) == "1"`,
    nested(3), nested(4), `"${long(10 * 1024)}" == ""`,
  ]);
}

/** The same claim, template and slice in each served version. */
export function versionCases(c: Script, version: string): void {
  const apiVersion = `resource.k8s.io/${version}`;
  const isFlat = version === "v1beta1";
  const exact = (fields: object) => (isFlat ? fields : { exactly: fields });
  const basic = (fields: object) => (isFlat ? { basic: fields } : fields);
  const requests = [{ name: "a", ...exact({ deviceClassName: "gpus", selectors: [cel("true")], tolerations: [{ key: "k" }] }) }, { name: "b", firstAvailable: [{ name: "s", deviceClassName: "gpus" }] }];
  const devices = [{ name: "d", ...basic({ attributes: { x: { int: 1 } }, capacity: { m: { value: "1Gi" } }, taints: [{ key: "k", effect: "None", timeAdded: "2020-01-01T00:00:00Z" }] }) }, { name: "e" }];
  const invalid = { name: "c", ...exact({ deviceClassName: "X", allocationMode: "Some", tolerations }) };
  const kinds = [
    ["namespaces/{ns}/resourceclaims", { kind: "ResourceClaim", spec: { devices: { requests } } }, "spec.devices.requests[+]", invalid],
    ["namespaces/{ns}/resourceclaimtemplates", { kind: "ResourceClaimTemplate", spec: { spec: { devices: { requests } } } }, "spec.spec.devices.requests[+]", invalid],
    ["resourceslices", { kind: "ResourceSlice", spec: { ...slice.spec, devices } }, "spec.devices[+]", { name: "f", ...basic({ attributes: { x: {} }, taints: [{ key: "k", effect: "Later" }], bindingConditions: times(5, (i) => `c${i}`) }) }],
  ] as const;
  for (const [path, object, list, item] of kinds) {
    const title = `${version} ${object.kind}`;
    const subject = c.kind({ apiVersion, ...object, metadata: { name: version } });
    subject.create(title);
    subject.create(`${title}, invalid`, { [list]: item });
    subject.create(`${title}, a name alone`, { [list]: { name: "z" } });
    subject.update(`${title}, labelled`, { "metadata.labels.a": "b", "metadata.resourceVersion": undefined });
    const name = `in-${version}`;
    c.given({ apiVersion, ...object, metadata: { name } });
    for (const other of ["v1", "v1beta1"]) c.request(`${title} as ${other}`, `GET /apis/resource.k8s.io/${other}/${path}/${name}`);
  }
}
