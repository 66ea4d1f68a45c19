/**
 * The authorization flags of `quorate serve`, with kube-apiserver's names and messages, and the files that
 * they name.
 */
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import type { AccessSettings } from "@quorate/apiserver";
import type {
  AuthorizationOptions,
  AuthorizationSettings,
  AuthorizerSettings,
  ConfiguredAuthorizer,
  WebhookAuthorizerSettings,
} from "@quorate/auth";
import { CodedError, messageOf } from "@quorate/base";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import { configurationSource } from "../configuration/configuration-source.ts";
import type { FlagRow } from "./flag-rows.ts";
import { duration, list, oneOf } from "./flag-values.ts";

/** The parsed flags, as commander returns them; what was not given is absent. */
export interface AuthorizationFlags {
  readonly authorizationMode?: string[];
  readonly authorizationConfig?: string;
  readonly authorizationPolicyFile?: string;
  readonly authorizationWebhookConfigFile?: string;
  readonly authorizationWebhookVersion?: "v1" | "v1beta1";
  readonly authorizationWebhookCacheAuthorizedTtl?: number;
  readonly authorizationWebhookCacheUnauthorizedTtl?: number;
}

const CONFIG = "--authorization-config";
const POLICY_FILE = "--authorization-policy-file";
const WEBHOOK_FILE = "--authorization-webhook-config-file";
const MODES = ["AlwaysAllow", "AlwaysDeny", "ABAC", "Webhook", "RBAC", "Node"];

/** Listed under a heading of their own. */
export const AUTHORIZATION_FLAGS: readonly FlagRow[] = [
  ["--authorization-mode <modes>", `authorizers, in order: ${MODES.join(", ")} (default: Node,RBAC)`, list],
  [`${CONFIG} <file>`, "authorizer chain (AuthorizationConfiguration); reloaded on change"],
  [`${POLICY_FILE} <file>`, "ABAC policy file, one JSON object per line"],
  [`${WEBHOOK_FILE} <file>`, "kubeconfig of the authorization webhook"],
  [
    "--authorization-webhook-version <version>",
    "API version of the SubjectAccessReviews sent to it: v1 or v1beta1 (default: v1beta1)",
    oneOf("v1", "v1beta1"),
  ],
  [
    "--authorization-webhook-cache-authorized-ttl <duration>",
    "how long responses that allow are cached (default: 5m)",
    duration,
  ],
  [
    "--authorization-webhook-cache-unauthorized-ttl <duration>",
    "how long responses that don't allow are cached (default: 30s)",
    duration,
  ],
];

const WEBHOOK_TIMEOUT_MS = 30_000;
/** The name, in metrics and messages, of the webhook configured by flags. */
const WEBHOOK_NAME = "default";

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** undefined where no flag was given; throws BAD_FLAGS that names flag, file and fix. */
export async function readAuthorizationSettings(
  flags: AuthorizationFlags,
): Promise<AccessSettings["authorization"]> {
  if (flags.authorizationConfig !== undefined) return readConfiguration(flags, flags.authorizationConfig);
  const { authorizationMode: modes, authorizationPolicyFile: policyFile } = flags;
  const { authorizationWebhookConfigFile: webhookFile } = flags;
  if (policyFile !== undefined && !modes?.includes("ABAC")) {
    fail(`cannot specify ${POLICY_FILE} without mode ABAC`);
  }
  if (webhookFile !== undefined && !modes?.includes("Webhook")) {
    fail(`cannot specify ${WEBHOOK_FILE} without mode Webhook`);
  }
  if (modes === undefined) return undefined;
  const unknown = modes.find((mode) => !MODES.includes(mode));
  if (unknown !== undefined) {
    fail(`authorization-mode ${JSON.stringify(unknown)} is not a valid mode: there are ${MODES.join(", ")}`);
  }
  if (new Set(modes).size < modes.length) {
    const given = modes.map((mode) => JSON.stringify(mode)).join(" ");
    fail(`authorization-mode [${given}] has mode specified more than once`);
  }
  const authorizers = modes.map(async (mode): Promise<AuthorizerSettings> => {
    if (mode === "Webhook") return webhookOf(flags);
    const type = mode as Exclude<AuthorizerSettings["type"], "Webhook">;
    return { type, name: mode.toLowerCase() };
  });
  const policies = modes.includes("ABAC") ? await readPolicies(policyFile) : undefined;
  return { authorizers: await Promise.all(authorizers), policies };
}

async function webhookOf(flags: AuthorizationFlags): Promise<WebhookAuthorizerSettings> {
  const file = flags.authorizationWebhookConfigFile;
  if (file === undefined) {
    fail(`authorization-mode Webhook's authorization config file not passed: give ${WEBHOOK_FILE}`);
  }
  const { ALLOWED_TTL_MS, UNAUTHORIZED_TTL_MS } = await import("@quorate/auth");
  return {
    type: "Webhook",
    name: WEBHOOK_NAME,
    endpoint: await readKubeconfig(WEBHOOK_FILE, file),
    version: flags.authorizationWebhookVersion ?? "v1beta1",
    timeoutMs: WEBHOOK_TIMEOUT_MS,
    allowedTtlMs: flags.authorizationWebhookCacheAuthorizedTtl ?? ALLOWED_TTL_MS,
    unauthorizedTtlMs: flags.authorizationWebhookCacheUnauthorizedTtl ?? UNAUTHORIZED_TTL_MS,
    onFailure: "noOpinion",
    matchConditions: [],
  };
}

async function readPolicies(file: string | undefined): Promise<AuthorizationSettings["policies"]> {
  if (file === undefined) {
    fail(`authorization-mode ABAC's authorization policy file not passed: give ${POLICY_FILE}`);
  }
  const { readAbacPolicies } = await import("@quorate/auth");
  try {
    return readAbacPolicies(await readFile(file, "utf8"));
  } catch (error) {
    fail(`error reading policy file ${file}: ${messageOf(error)}`);
  }
}

async function readConfiguration(flags: AuthorizationFlags, file: string): Promise<AuthorizationSettings> {
  const { authorizationConfig, authorizationPolicyFile, ...others } = flags;
  const other = (Object.keys(others) as (keyof typeof others)[]).find(
    (name) => name.startsWith("authorization") && others[name] !== undefined,
  );
  if (other !== undefined) {
    const those = "--authorization-mode or --authorization-webhook-* flags";
    fail(`${CONFIG} can not be specified when ${those} are defined`);
  }
  const path = resolve(file);
  const { content, hash } = await configurationSource(CONFIG, path).read();
  const { readAuthorizationConfiguration } = await import("@quorate/auth");
  let configured: readonly ConfiguredAuthorizer[];
  try {
    configured = readAuthorizationConfiguration(content);
  } catch (error) {
    fail(`${CONFIG} ${path}: ${messageOf(error)}`);
  }
  const authorizers = await withEndpoints(configured);
  const needsPolicies = authorizers.some(({ type }) => type === "ABAC");
  const policies = needsPolicies ? await readPolicies(authorizationPolicyFile) : undefined;
  return { authorizers, file: { path, hash }, policies };
}

function withEndpoints(configured: readonly ConfiguredAuthorizer[]): Promise<AuthorizerSettings[]> {
  return Promise.all(
    configured.map(async (one): Promise<AuthorizerSettings> => {
      if (one.type !== "Webhook") return one;
      const { kubeconfig, ...webhook } = one;
      return { ...webhook, endpoint: await readKubeconfig(CONFIG, kubeconfig) };
    }),
  );
}

/** How a running server reloads --authorization-config, if it is given. */
export function authorizationSource(
  settings: AuthorizationSettings | undefined,
): Pick<AuthorizationOptions, "source" | "read"> {
  if (!settings?.file) return {};
  const required = settings.authorizers.map(({ type }) => type).filter((type) => type !== "Webhook");
  return {
    source: configurationSource(CONFIG, settings.file.path),
    read: async ({ content }) => {
      const { readAuthorizationConfiguration } = await import("@quorate/auth");
      return withEndpoints(readAuthorizationConfiguration(content, required));
    },
  };
}
