/**
 * The served kinds after --runtime-config, which enables and disables API versions, and --feature-gates. A
 * disabled kind stays registered: its objects remain, and the built-in controllers still use them.
 */
import { type FeatureGateSettings, FeatureGates } from "@quorate/base/feature-gates";
import { builtinSchema, isConvertible } from "@quorate/kinds";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";

/** By `api/all`, `api/ga`, `api/beta`, `api/alpha`, `<group>/<version>` and `<group>/<version>/<resource>`. */
export type RuntimeConfig = Readonly<Record<string, boolean>>;

/** The settings that choose which API is served; both absent: kube-apiserver's defaults. */
export interface ServedApi {
  /** API versions enabled or disabled by --runtime-config. */
  readonly runtimeConfig?: RuntimeConfig | undefined;
  /** The gates that --feature-gates sets. */
  readonly featureGates?: FeatureGateSettings | undefined;
}

/** Later ones take precedence. */
const MATCHERS: readonly (readonly [string, RegExp])[] = [
  ["api/all", /^/],
  ["api/ga", /^v\d+$/],
  ["api/beta", /^v\d+beta\d+$/],
  ["api/alpha", /^v\d+alpha\d+$/],
];

/** Every kind that there is, whether it is served by default or not. */
export function wholeSchema(): SchemaRegistry {
  return builtinSchema({ isEnabled: () => true });
}

/** Whether the configuration enables a resource. */
export function isWanted(config: RuntimeConfig, resource: ResourceTable): boolean {
  const { group, version, resource: name, enabledByDefault } = resource;
  let isOn = enabledByDefault;
  for (const [key, pattern] of MATCHERS) if (pattern.test(version)) isOn = config[key] ?? isOn;
  return config[`${group}/${version}/${name}`] ?? config[`${group}/${version}`] ?? isOn;
}

/** Whether the release has a resource, and its feature gate is on. */
function isAvailable({ gate, lifecycle }: ResourceTable, gates: FeatureGates): boolean {
  const { introduced = 0, removed = Number.POSITIVE_INFINITY } = lifecycle ?? {};
  return introduced <= gates.minor && gates.minor < removed && (gate === undefined || gates.isEnabled(gate));
}

/** The registry of a server; without settings that of kube-apiserver's defaults. */
export function servedSchema({ runtimeConfig, featureGates }: ServedApi): SchemaRegistry {
  if (runtimeConfig === undefined && featureGates === undefined) return builtinSchema();
  const gates = new FeatureGates(featureGates);
  const whole = wholeSchema();
  const wanted = new Set<string>();
  const versions = new Set<string>();
  for (const resource of whole.resources()) {
    if (!isWanted(runtimeConfig ?? {}, resource) || !isAvailable(resource, gates)) continue;
    if (!isConvertible(whole, resource)) continue;
    const version = `${resource.group}/${resource.version}`;
    versions.add(version);
    wanted.add(`${version}/${resource.resource}`);
  }
  return builtinSchema({
    gates,
    isEnabled: (group, version, byDefault) => byDefault || versions.has(`${group}/${version}`),
    isHidden: ({ group, version, resource }) => !wanted.has(`${group}/${version}/${resource}`),
  });
}
