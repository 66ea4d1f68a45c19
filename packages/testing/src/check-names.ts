/** Reports misspelt names in a test's setup, which would let the test pass without testing anything. */
import { CodedError } from "@quorate/base";
import type { RunningApi } from "@quorate/server/serve-api";
import { suggestionFor } from "@quorate/server/suggestion";
import { checkFields, type Fields, type Warn, warnOnStderr } from "./check-fields.ts";
import { parseResourceName } from "./fault-order.ts";
import type { ControlPlaneOptions } from "./plane.ts";
import type { TestUser } from "./test-users.ts";
import type { TestWebhook } from "./test-webhook.ts";

const OPTIONS: Fields<ControlPlaneOptions> = {
  flags: 1,
  ...{ crds: 1, objects: 1, users: 1, webhooks: 1, webhookPort: 1, nodes: 1, runCommands: 1 },
  realControllers: 1,
  deprecatedApiLog: 1,
  ...{ controllers: 1, disabledAdmission: 1, featureGates: 1, runtimeConfig: 1, proxyToLoopback: 1 },
  ...{ host: 1, port: 1, serviceRanges: 1, log: 1, seed: 1, replay: 1, version: 1 },
};
const USER: Fields<TestUser> = { groups: 1, clusterRole: 1, rules: 1, namespace: 1 };
const WEBHOOK: Fields<TestWebhook> = {
  resources: 1,
  operations: 1,
  name: 1,
  failurePolicy: 1,
  mutate: 1,
  validate: 1,
};

/** Warnings go to `log`; without one they go to stderr, although nothing else is logged. */
export function warnerOf({ log }: ControlPlaneOptions): Warn {
  return (text) => (log ? log("warn", text) : warnOnStderr(text));
}

/** Warns of unknown options, and of unknown fields of `users`. */
export function checkOptions(options: ControlPlaneOptions, warn: Warn): void {
  checkFields("option", options, OPTIONS, warn);
  const { nodes = 0, runCommands } = options;
  if (!(Number(nodes) >= 0)) warn(`nodes must be a number of nodes, not ${String(nodes)}`);
  if (runCommands && !nodes) warn("runCommands has no effect without nodes");
  if ("clock" in setTimeout) {
    warn("fake timers stall the control plane; fake only the date, as with toFake: ['Date']");
  }
  for (const [name, user] of Object.entries(options.users ?? {})) {
    checkFields(`field of users.${name}`, user, USER, warn);
  }
}

/** Warns of unknown fields of a webhook, and of resources that are not served. */
export function checkWebhook(hook: TestWebhook, schema: RunningApi["schema"], warn: Warn): void {
  checkFields("field of a webhook", hook, WEBHOOK, warn);
  for (const resource of hook.resources) {
    const mistake = resource.includes("*") ? undefined : findMistake(resource, schema);
    if (mistake) warn(`webhooks: ${mistake.message}`);
  }
}

/** Throws BAD_FAULT for a name that can never match; warns of one that a later CRD may serve. */
export function checkFaultResource(resource: string, schema: RunningApi["schema"], warn: Warn): void {
  const mistake = resource === "" ? undefined : findMistake(resource, schema);
  if (mistake?.isCertain) throw new CodedError("BAD_FAULT", mistake.message);
  if (mistake) warn(`faults.order: ${mistake.message}`);
}

function findMistake(text: string, schema: RunningApi["schema"]) {
  const { plural, group, subresource } = parseResourceName(text);
  const all = schema.groups().flatMap(({ versions }) => versions.flatMap(({ resources }) => resources));
  const inGroup = all.filter((one) => group === "" || one.group === group);
  const notServed = `resource "${text}" is not served`;
  const named = inGroup.filter((one) => one.resource === plural);
  if (named.length > 0) {
    const names = named.flatMap((one) => one.subresources.map(({ name }) => name));
    if (subresource === "" || names.includes(subresource)) return undefined;
    return { isCertain: false, message: notServed + suggestionFor(subresource, names) };
  }
  const fullName = (one: (typeof all)[number]) => (one.group ? `${one.resource}.${one.group}` : one.resource);
  const meant = inGroup.find((one) =>
    [one.resource, one.singular, one.kind.toLowerCase(), ...one.shortNames].includes(plural.toLowerCase()),
  );
  if (meant) return { isCertain: true, message: `${notServed}; use the plural, ${fullName(meant)}` };
  const names = all.flatMap((one) => [one.resource, fullName(one)]);
  return { isCertain: false, message: notServed + suggestionFor(text, names) };
}
