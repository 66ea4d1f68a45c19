/** Creates the two admission policy plugins, with shared dependencies. */

import type { Authorizer } from "@quorate/auth";
import type { Clock, Log } from "@quorate/base";
import type { ConvertObjects, ObjectLookup, ObjectStores } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import type { AdmissionPlugin } from "../admission.ts";
import { findManifests, type ManifestSources } from "../manifests/static-manifests.ts";
import { RequestMatcher } from "../matching/request-matcher.ts";
import { ObjectConversion } from "../request-objects.ts";
import { ActivePolicies } from "./active-policies.ts";
import { MUTATING_POLICIES, MutatingAdmissionPolicy } from "./mutating-admission-policy.ts";
import { PolicyParameters } from "./policy-parameters.ts";
import { VALIDATING_POLICIES, ValidatingAdmissionPolicy } from "./validating-admission-policy.ts";

/** Their dependencies. */
export interface PolicyPluginOptions {
  readonly stores: ObjectStores;
  readonly schema: SchemaRegistry;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  readonly log?: Log;
  /** See ObjectConversion. */
  readonly convert?: ConvertObjects;
  /** Directories of static manifests. */
  readonly manifests?: ManifestSources;
  /** Identifies this server in the metrics of static manifests. */
  readonly serverId?: string;
}

/** Returns the factories; each plugin watches its policies once it is created. */
export function policyPlugins(
  options: PolicyPluginOptions,
  objects: ObjectLookup,
): { mutating(): AdmissionPlugin; validating(): AdmissionPlugin } {
  const { stores, schema, authorizer, clock, convert, log = () => undefined, serverId = "" } = options;
  const manifests = findManifests(options.manifests, { schema, clock, log, serverId });
  const informer = { stores, clock, log, manifests };
  const matcher = new RequestMatcher(schema, objects);
  const dependencies = {
    matcher,
    parameters: new PolicyParameters(stores, schema),
    conversion: new ObjectConversion(schema, convert),
    authorizer,
  };
  return {
    mutating: () =>
      new MutatingAdmissionPolicy(
        new ActivePolicies(informer, schema, matcher, MUTATING_POLICIES),
        dependencies,
        clock,
      ),
    validating: () =>
      new ValidatingAdmissionPolicy(
        new ActivePolicies(informer, schema, matcher, VALIDATING_POLICIES),
        dependencies,
      ),
  };
}
