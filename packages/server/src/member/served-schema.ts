/**
 * The served kinds after --runtime-config, which enables and disables API versions. A disabled kind stays
 * registered: its objects remain, and the built-in controllers still use them.
 */
import { builtinSchema, isConvertible } from "@quorate/kinds";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";

/** By `api/all`, `api/ga`, `api/beta`, `api/alpha`, `<group>/<version>` and `<group>/<version>/<resource>`. */
export type RuntimeConfig = Readonly<Record<string, boolean>>;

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

/** The registry of a server; without a configuration that of kube-apiserver's defaults. */
export function servedSchema(config: RuntimeConfig | undefined): SchemaRegistry {
  if (config === undefined) return builtinSchema();
  const whole = wholeSchema();
  const wanted = new Set<string>();
  const versions = new Set<string>();
  for (const resource of whole.resources()) {
    if (!isWanted(config, resource) || !isConvertible(whole, resource)) continue;
    const version = `${resource.group}/${resource.version}`;
    versions.add(version);
    wanted.add(`${version}/${resource.resource}`);
  }
  return builtinSchema({
    isEnabled: (group, version, byDefault) => byDefault || versions.has(`${group}/${version}`),
    isHidden: ({ group, version, resource }) => !wanted.has(`${group}/${version}/${resource}`),
  });
}
