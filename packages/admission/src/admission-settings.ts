/**
 * The settings of the admission plugins: plain data, read once from flags and files, and also sent to API
 * workers.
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

/** Absent fields have their defaults. */
export interface AdmissionSettings extends PluginChoice {
  /** Plugin configurations by plugin name, as users write them. */
  readonly configurations?: Readonly<Record<string, JsonObject>>;
  /** Client credentials for admission webhooks. */
  readonly webhookUsers?: {
    readonly mutating?: WebhookUsers | undefined;
    readonly validating?: WebhookUsers | undefined;
  };
  /** The backend of ImagePolicyWebhook. */
  readonly imagePolicyServer?: WebhookEndpoint;
  /** The settings of DefaultTolerationSeconds. */
  readonly tolerationSeconds?: TolerationSeconds;
  /** Whether containers may be privileged; absent: they may. */
  readonly allowsPrivileged?: boolean;
}

const GROUP = "apiserver.config.k8s.io";

/**
 * Reads a webhook plugin's configuration: the kubeconfig with credentials, and a static manifest directory.
 */
function readWebhookAdmission(given: JsonObject): void {
  const isOld = given.apiVersion === `${GROUP}/v1alpha1`;
  const kind = isOld ? "WebhookAdmission" : "WebhookAdmissionConfiguration";
  const versions = [isOld ? "v1alpha1" : "v1"];
  const plugin = "admission webhooks";
  const fields = isOld ? ["kubeConfigFile"] : ["kubeConfigFile", "staticManifestsDir"];
  requireShape(given, { plugin, kind, group: GROUP, versions, fields });
}

/** Reads a policy plugin's configuration: a static manifest directory. */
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

/** Throws a CodedError if a plugin's configuration is invalid, or if the plugin accepts none. */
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
