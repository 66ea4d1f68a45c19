/**
 * The kinds of a server by its --runtime-config: versions that are off by default can be served, and those
 * that are on can be left out. What is left out is still known: its objects stay, and the server's own loops
 * work with them.
 */
import { builtinSchema, isConvertible } from "@quorate/kinds";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";

/** By `api/all`, `api/ga`, `api/beta`, `api/alpha`, `<group>/<version>` and `<group>/<version>/<resource>`. */
export type RuntimeConfig = Readonly<Record<string, boolean>>;

/** Later ones have the last word. */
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

/** Whether the configuration wants a resource to be served. */
export function isWanted(config: RuntimeConfig, resource: ResourceTable): boolean {
  const { group, version, resource: name, enabledByDefault } = resource;
  let isOn = enabledByDefault;
  for (const [key, pattern] of MATCHERS) if (pattern.test(version)) isOn = config[key] ?? isOn;
  return config[`${group}/${version}/${name}`] ?? config[`${group}/${version}`] ?? isOn;
}

/** The registry of a server; without a configuration that of the reference's defaults. */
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
