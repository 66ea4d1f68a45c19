/**
 * The served kinds after --runtime-config, which enables and disables API versions, and --feature-gates. A
 * disabled kind stays registered: its objects remain, and the built-in controllers still use them.
 */
import { type FeatureGateSettings, FeatureGates } from "@quorate/base/feature-gates";
import { builtinSchema, isConvertible, loadReleaseDifferences } from "@quorate/kinds";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";

/** By `api/all`, `api/ga`, `api/beta`, `api/alpha`, `<group>/<version>[/<resource>]`. */
export type RuntimeConfig = Readonly<Record<string, boolean>>;

/** The settings that choose which API is served; all absent: kube-apiserver's defaults. */
export interface ServedApi {
  /** API versions enabled or disabled by --runtime-config. */
  readonly runtimeConfig?: RuntimeConfig | undefined;
  /** The gates that --feature-gates sets, and the versions that decide the others. */
  readonly featureGates?: FeatureGateSettings | undefined;
  /** Later versions of a served beta or GA resource are served, although the emulated release lacks them. */
  readonly emulationForwardCompatible?: boolean | undefined;
  /** `runtimeConfig` can name versions that the emulated release lacks. */
  readonly runtimeConfigEmulationForwardCompatible?: boolean | undefined;
}

/** Later ones take precedence. */
const MATCHERS: readonly (readonly [string, RegExp])[] = [
  ["api/all", /^/],
  ["api/ga", /^v\d+$/],
  ["api/beta", /^v\d+beta\d+$/],
  ["api/alpha", /^v\d+alpha\d+$/],
];

/** Every kind that there is, whether it is served by default or not. */
export async function wholeSchema(gates: FeatureGates): Promise<SchemaRegistry> {
  return builtinSchema({
    gates,
    differences: await loadReleaseDifferences(gates.version.release),
    isEnabled: () => true,
  });
}

/** Whether the configuration enables a resource. */
export function isWanted(config: RuntimeConfig, resource: ResourceTable): boolean {
  let isOn = resource.enabledByDefault;
  for (const [key, pattern] of MATCHERS) if (pattern.test(resource.version)) isOn = config[key] ?? isOn;
  return namedValue(config, resource) ?? isOn;
}

/** What the configuration says of a resource by its name or its version's; undefined if nothing. */
function namedValue(config: RuntimeConfig, resource: ResourceTable): boolean | undefined {
  const version = `${resource.group}/${resource.version}`;
  return config[`${version}/${resource.resource}`] ?? config[version];
}

/** The resources that the emulated release has, the configuration enables and no feature gate holds back. */
function servedResources(whole: SchemaRegistry, api: ServedApi): ResourceTable[] {
  const {
    runtimeConfig: config = {},
    emulationForwardCompatible,
    runtimeConfigEmulationForwardCompatible,
  } = api;
  const { gates } = whole;
  const { emulated } = gates.version;
  const served: ResourceTable[] = [];
  const hasEarlierVersion = (of: ResourceTable) =>
    served.some(
      (one) => one.group === of.group && one.resource === of.resource && !one.version.includes("alpha"),
    );
  for (const resource of [...whole.resources()].reverse()) {
    const { introduced = 0, removed = Number.POSITIVE_INFINITY } = resource.lifecycle ?? {};
    if (emulated >= removed || (resource.gate !== undefined && !gates.isEnabled(resource.gate))) continue;
    const named = namedValue(config, resource);
    const isOn =
      (introduced <= emulated && isWanted(config, resource)) ||
      (emulationForwardCompatible && named !== false && hasEarlierVersion(resource)) ||
      (runtimeConfigEmulationForwardCompatible && named);
    if (isOn && isConvertible(whole, resource)) served.push(resource);
  }
  return served;
}

/** The registry of a server; without settings that of kube-apiserver's defaults. */
export async function servedSchema(api: ServedApi): Promise<SchemaRegistry> {
  const { runtimeConfig, featureGates } = api;
  if (runtimeConfig === undefined && featureGates === undefined) return builtinSchema();
  const gates = new FeatureGates(featureGates);
  const whole = await wholeSchema(gates);
  const wanted = new Set<string>();
  const versions = new Set<string>();
  for (const resource of servedResources(whole, api)) {
    const version = `${resource.group}/${resource.version}`;
    versions.add(version);
    wanted.add(`${version}/${resource.resource}`);
  }
  return builtinSchema({
    gates,
    differences: whole.differences,
    isEnabled: (group, version, byDefault) => byDefault || versions.has(`${group}/${version}`),
    isHidden: ({ group, version, resource }) => !wanted.has(`${group}/${version}/${resource}`),
  });
}
