/** Creates the two admission webhook plugins, with shared dependencies. */

import type { Authorizer } from "@quorate/auth";
import type { Clock, Log } from "@quorate/base";
import type { ConvertObjects, ObjectLookup, ObjectStores } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import {
  ConfiguredWebhooks,
  type ServiceRoute,
  WebhookCredentials,
  type WebhookUsers,
} from "@quorate/webhook";
import type { AdmissionPlugin } from "../admission.ts";
import { findManifests, type ManifestSources } from "../manifests/static-manifests.ts";
import { RequestMatcher } from "../matching/request-matcher.ts";
import { ObjectConversion } from "../request-objects.ts";
import { ActiveWebhooks } from "./active-webhooks.ts";
import { MutatingAdmissionWebhook } from "./mutating-admission-webhook.ts";
import { ValidatingAdmissionWebhook, type WebhookTools } from "./validating-admission-webhook.ts";
import { WebhookCaller } from "./webhook-caller.ts";
import { WebhookMetrics, type WebhookType } from "./webhook-metrics.ts";

/** Their dependencies. */
export interface WebhookPluginOptions extends ServiceRoute {
  readonly stores: ObjectStores;
  readonly schema: SchemaRegistry;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  /** Silent where absent. */
  readonly log?: Log;
  /** See ObjectConversion. */
  readonly convert?: ConvertObjects;
  /** Directories of static manifests. */
  readonly manifests?: ManifestSources;
  /** Identifies this server in the metrics of static manifests. */
  readonly serverId?: string;
  /** Client credentials for webhooks; absent: none. */
  readonly webhookUsers?: {
    readonly mutating?: WebhookUsers | undefined;
    readonly validating?: WebhookUsers | undefined;
  };
}

/** Returns the factories; each plugin watches its configurations once it is created. */
export function webhookPlugins(
  options: WebhookPluginOptions,
  objects: ObjectLookup,
): { mutating(): AdmissionPlugin; validating(): AdmissionPlugin } {
  const {
    stores,
    schema,
    authorizer,
    clock,
    convert,
    log = () => undefined,
    serverId = "",
    webhookUsers = {},
  } = options;
  const dependencies = {
    matcher: new RequestMatcher(schema, objects),
    conversion: new ObjectConversion(schema, convert),
    authorizer,
  };
  const tools = (type: WebhookType, resource: string, users: WebhookUsers | undefined): WebhookTools => {
    const clients = new ConfiguredWebhooks(objects, {
      credentials: users && new WebhookCredentials(users),
      findEndpoint: options.findEndpoint,
      connect: options.connect,
    });
    const metrics = new WebhookMetrics(type);
    const manifests = findManifests(options.manifests, { schema, clock, log, serverId });
    const informer = { stores, clock, log, manifests };
    return {
      webhooks: new ActiveWebhooks(informer, schema, dependencies.matcher, resource),
      caller: new WebhookCaller(clients, metrics, log),
      metrics,
      dependencies,
    };
  };
  const { mutating, validating } = webhookUsers;
  return {
    mutating: () =>
      new MutatingAdmissionWebhook(tools("admit", "mutatingwebhookconfigurations", mutating), clock),
    validating: () =>
      new ValidatingAdmissionWebhook(tools("validating", "validatingwebhookconfigurations", validating)),
  };
}
