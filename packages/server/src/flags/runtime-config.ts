/** The flag --runtime-config, with kube-apiserver's rules for its keys and values. */
import { CodedError, parseBool } from "@quorate/base";
import { type FeatureGateSettings, FeatureGates } from "@quorate/base/feature-gates";
import { isConvertible } from "@quorate/kinds";
import { isWanted, type RuntimeConfig, wholeSchema } from "../member/served-schema.ts";

const MATCHERS: ReadonlySet<string> = new Set(["api/all", "api/ga", "api/beta", "api/alpha"]);

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", `--runtime-config: ${message}`);
}

/** A key without a value means true; a matcher like `api/beta` accepts only `true` and `false`. */
function truthOf(key: string, value: string): boolean {
  const truth = parseBool(value || "true");
  if (truth === undefined || (MATCHERS.has(key) && value !== String(truth))) {
    fail(`invalid value ${key}=${value}: it must be true or false`);
  }
  return truth;
}

/**
 * Parses `key=value` strings; the last of a key wins. Throws BAD_FLAGS for an unknown version or resource;
 * `warn` is called for enabled ones that can't be served.
 */
export async function readRuntimeConfig(
  given: readonly string[],
  featureGates: FeatureGateSettings | undefined,
  warn: (text: string) => void,
): Promise<RuntimeConfig> {
  const gates = new FeatureGates(featureGates);
  const config: Record<string, boolean> = {};
  const schema = await wholeSchema(gates);
  for (const text of given) {
    const [, written = "", value = ""] = /^([^=]*)=?(.*)$/s.exec(text.trim()) ?? [];
    // Compat: the core group has older names, and `api/legacy` has lost its meaning.
    const key = written.trim().replace(/^(api\/)?v1(?=\/|$)/, "/v1");
    if (key === "api/legacy") continue;
    config[key] = truthOf(key, value.trim());
    if (!MATCHERS.has(key)) checkKey(key);
  }
  if (config["api/all"] === false && Object.keys(config).length === 1) {
    fail("api/all=false alone leaves nothing to serve: name what is to stay, like apps/v1=true");
  }
  const lacking = [...schema.resources()].filter(
    (resource) => isWanted(config, resource) && !isConvertible(schema, resource),
  );
  if (lacking.length > 0) {
    const names = lacking.map(({ group, version, resource }) => `${group}/${version}/${resource}`);
    warn(`--runtime-config: these are not served, for want of a conversion: ${names.join(", ")}`);
  }
  for (const { group, version, resource, gate } of schema.resources()) {
    const isNamed = config[`${group}/${version}/${resource}`] ?? config[`${group}/${version}`];
    if (!isNamed || gate === undefined || gates.isEnabled(gate)) continue;
    warn(
      `--runtime-config: ${group}/${version}/${resource} is served only with --feature-gates=${gate}=true`,
    );
  }
  return config;

  function checkKey(key: string): void {
    const [group = "", version = "", resource, ...more] = key.split("/");
    if (version === "" || more.length > 0) {
      fail(`invalid key ${key}: it must be like apps/v1, apps/v1/deployments or api/beta`);
    }
    const known = schema.findGroup(group) ?? fail(`unknown api groups ${group}/${version}`);
    const found = known.versions.find((one) => one.version === version);
    if (found === undefined) {
      const versions = known.versions.map((one) => one.version).join(", ");
      fail(`group version ${group}/${version} has not been registered: there are ${versions}`);
    }
    if (resource === undefined || found.resources.some((one) => one.resource === resource)) return;
    fail(`${group}/${version} has no resource ${JSON.stringify(resource)}: it is a lowercase plural`);
  }
}
