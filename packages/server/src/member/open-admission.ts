/** Builds the admission chain of an API server from its settings. */
import {
  type Admission,
  type AdmissionSettings,
  builtinAdmission,
  type ManifestSources,
} from "@quorate/admission";
import { egressConnect, ServiceResolver } from "@quorate/apiserver";
import type { Authorizer, RbacAuthorizer } from "@quorate/auth";
import { type Clock, CodedError, hasCode, type Log, messageOf, type Random } from "@quorate/base";
import { stringIn } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import { ConfiguredWebhooks, convertByWebhook, type ServiceRoute } from "@quorate/webhook";
import type { ApiServerSettings } from "./api-server-settings.ts";
import { manifestDirectory } from "./manifest-directory.ts";

/** The dependencies of the admission plugins. */
export interface AdmissionDependencies {
  readonly stores: ObjectStores;
  readonly schema: SchemaRegistry;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

/**
 * Resolves once policies and webhook configurations are loaded, from the API and from static manifests. The
 * caller must stop it. Rejects with BAD_FLAGS, naming the file, for an invalid manifest.
 */
export async function openAdmission(
  settings: Pick<ApiServerSettings, "admission" | "proxying" | "egress" | "serverId">,
  { stores, schema, clock, random, log }: AdmissionDependencies,
  { authorizer, rbac }: { readonly authorizer: Authorizer; readonly rbac?: RbacAuthorizer },
): Promise<Admission> {
  const route = serviceRouteOf(settings, stores, random);
  const conversions = new ConfiguredWebhooks(new ObjectLookup(stores), route);
  const manifests = manifestsOf(settings.admission);
  if (Object.keys(manifests).length > 0 && !schema.gates.isEnabled("ManifestBasedAdmissionControlConfig")) {
    const why = "staticManifestsDir needs --feature-gates=ManifestBasedAdmissionControlConfig=true";
    throw new CodedError("BAD_FLAGS", `--admission-control-config-file: ${why}`);
  }
  const admission = builtinAdmission({
    ...settings.admission,
    stores,
    authorizer,
    schema,
    clock,
    random,
    log,
    ...route,
    rbac,
    convert: (request) => convertByWebhook(conversions, request),
    manifests,
    serverId: settings.serverId ?? "",
  });
  try {
    await admission.ready?.();
  } catch (error) {
    admission.stop?.();
    if (!hasCode(error, "BadManifest")) throw error;
    throw new CodedError("BAD_FLAGS", `--admission-control-config-file: ${messageOf(error)}`);
  }
  return admission;
}

/** How webhooks behind services are reached. */
export function serviceRouteOf(
  { proxying, egress }: Pick<ApiServerSettings, "proxying" | "egress">,
  stores: ObjectStores,
  random: Random,
): ServiceRoute {
  const resolver = proxying?.toEndpoints ? new ServiceResolver(stores, random, true) : undefined;
  return { findEndpoint: resolver && ((service) => resolver.of(service)), connect: egressConnect(egress) };
}

function manifestsOf({ configurations = {} }: AdmissionSettings = {}): ManifestSources {
  const directories = Object.entries(configurations).map(
    ([plugin, given]) => [plugin, stringIn(given, "staticManifestsDir")] as const,
  );
  const named = directories.filter(([, directory]) => directory !== "");
  return Object.fromEntries(named.map(([plugin, directory]) => [plugin, manifestDirectory(directory)]));
}
