/** The plugins for admission policies, on one ground. */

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

/** What they stand on. */
export interface PolicyPluginOptions {
  readonly stores: ObjectStores;
  readonly schema: SchemaRegistry;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  readonly log?: Log;
  /** See ObjectConversion. */
  readonly convert?: ConvertObjects;
  /** Directories with rules that are not stored. */
  readonly manifests?: ManifestSources;
  /** Tells this server apart from others in metrics about them. */
  readonly serverId?: string;
}

/** Makes the plugins; each follows its stored policies from then on. */
export function policyPlugins(
  options: PolicyPluginOptions,
  objects: ObjectLookup,
): { mutating(): AdmissionPlugin; validating(): AdmissionPlugin } {
  const { stores, schema, authorizer, clock, convert, log = () => undefined, serverId = "" } = options;
  const manifests = findManifests(options.manifests, { schema, clock, log, serverId });
  const follower = { stores, clock, log, manifests };
  const matcher = new RequestMatcher(schema, objects);
  const ground = {
    matcher,
    parameters: new PolicyParameters(stores, schema),
    conversion: new ObjectConversion(schema, convert),
    authorizer,
  };
  return {
    mutating: () =>
      new MutatingAdmissionPolicy(
        new ActivePolicies(follower, schema, matcher, MUTATING_POLICIES),
        ground,
        clock,
      ),
    validating: () =>
      new ValidatingAdmissionPolicy(
        new ActivePolicies(follower, schema, matcher, VALIDATING_POLICIES),
        ground,
      ),
  };
}
