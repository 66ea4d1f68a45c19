/** The admission chain of a front door: the plugins that its settings ask for, knowing all rules. */
import {
  type Admission,
  type AdmissionSettings,
  builtinAdmission,
  type ManifestSources,
} from "@quorate/admission";
import { egressConnect, ServiceResolver } from "@quorate/apiserver";
import type { Authorizer, RbacAuthorizer } from "@quorate/auth";
import { CodedError, hasCode, messageOf, type Random } from "@quorate/base";
import { stringIn } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import { ConfiguredWebhooks, convertByWebhook, type ServiceRoute } from "@quorate/webhook";
import type { FrontDoorGround } from "./front-door.ts";
import type { FrontDoorSettings } from "./front-door-settings.ts";
import { manifestDirectory } from "./manifest-directory.ts";

/** What the plugins stand on. */
export type AdmissionGround = Pick<FrontDoorGround, "stores" | "schema" | "clock" | "random" | "log">;

/**
 * Resolves once the rules that are objects of the API, and those from files, are known; whoever asks for it
 * stops it. Rejects with BAD_FLAGS that names the file that can't be one of rules.
 */
export async function openAdmission(
  settings: Pick<FrontDoorSettings, "admission" | "proxying" | "egress" | "serverId">,
  { stores, schema, clock, random, log }: AdmissionGround,
  { authorizer, rbac }: { readonly authorizer: Authorizer; readonly rbac?: RbacAuthorizer },
): Promise<Admission> {
  const route = serviceRouteOf(settings, stores, random);
  const conversions = new ConfiguredWebhooks(new ObjectLookup(stores), route);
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
    manifests: manifestsOf(settings.admission),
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
  { proxying, egress }: Pick<FrontDoorSettings, "proxying" | "egress">,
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
