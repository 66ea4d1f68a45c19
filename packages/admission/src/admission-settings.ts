/**
 * How the admission plugins are set up: plain data, read from flags and files once and handed on whole, to
 * other processes too.
 */
import { CodedError, lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type { WebhookEndpoint, WebhookUsers } from "@quorate/webhook";
import type { ManifestPlugin } from "./manifests/static-manifests.ts";
import { requireShape } from "./plugin-configuration.ts";
import type { PluginChoice } from "./plugin-names.ts";
import { readEventLimits } from "./plugins/limits/event-rate-limit.ts";
import { readLimitedResources } from "./plugins/limits/resource-quota-limits.ts";
import { readPodSecurity } from "./plugins/pod-security/pod-security-configuration.ts";
import type { TolerationSeconds } from "./plugins/pods/default-toleration-seconds.ts";
import { readImagePolicy } from "./plugins/pods/image-policy-webhook.ts";
import { readNodeSelectors } from "./plugins/pods/pod-node-selector.ts";
import { readTolerationRestriction } from "./plugins/pods/pod-toleration-restriction.ts";

/** What is absent is as by default. */
export interface AdmissionSettings extends PluginChoice {
  /** What plugins are set up with, by name, as users write it. */
  readonly configurations?: Readonly<Record<string, JsonObject>>;
  /** Who we are towards admission webhooks. */
  readonly webhookUsers?: {
    readonly mutating?: WebhookUsers | undefined;
    readonly validating?: WebhookUsers | undefined;
  };
  /** Whom ImagePolicyWebhook asks. */
  readonly imagePolicyServer?: WebhookEndpoint;
  /** How long pods stay on nodes that are gone. */
  readonly tolerationSeconds?: TolerationSeconds;
  /** Whether containers may be privileged; absent: they may. */
  readonly allowsPrivileged?: boolean;
}

const GROUP = "apiserver.config.k8s.io";

/** Of a webhook plugin: names the kubeconfig with who we are towards webhooks, and a directory with more. */
function readWebhookAdmission(given: JsonObject): void {
  const isOld = given.apiVersion === `${GROUP}/v1alpha1`;
  const kind = isOld ? "WebhookAdmission" : "WebhookAdmissionConfiguration";
  const versions = [isOld ? "v1alpha1" : "v1"];
  const plugin = "admission webhooks";
  const fields = isOld ? ["kubeConfigFile"] : ["kubeConfigFile", "staticManifestsDir"];
  requireShape(given, { plugin, kind, group: GROUP, versions, fields });
}

/** Of a policy plugin: names a directory with policies that are not stored. */
function readPolicyAdmission(plugin: ManifestPlugin): (given: JsonObject) => void {
  const shape = { kind: `${plugin}Configuration`, group: GROUP, versions: ["v1"] };
  return (given) => requireShape(given, { plugin, ...shape, fields: ["staticManifestsDir"] });
}

const READERS: Readonly<Record<string, (given: JsonObject) => unknown>> = lookupTable({
  EventRateLimit: readEventLimits,
  ImagePolicyWebhook: readImagePolicy,
  MutatingAdmissionPolicy: readPolicyAdmission("MutatingAdmissionPolicy"),
  MutatingAdmissionWebhook: readWebhookAdmission,
  PodNodeSelector: readNodeSelectors,
  PodSecurity: readPodSecurity,
  PodTolerationRestriction: readTolerationRestriction,
  ResourceQuota: readLimitedResources,
  ValidatingAdmissionPolicy: readPolicyAdmission("ValidatingAdmissionPolicy"),
  ValidatingAdmissionWebhook: readWebhookAdmission,
});

/** Throws a CodedError that says what is wrong with a plugin's configuration, or that it takes none. */
export function checkPluginConfiguration(plugin: string, given: JsonObject): void {
  const read = READERS[plugin];
  if (read !== undefined) read(given);
  else {
    const takers = Object.keys(READERS).join(", ");
    throw new CodedError(
      "BadAdmissionConfiguration",
      `plugin "${plugin}" takes no configuration; those that do are ${takers}`,
    );
  }
}
