/**
 * Strategy of CertificateSigningRequests (CSRs): the requester is the authenticated user, the spec is
 * immutable, approvals change only through their subresource, and the server timestamps the conditions.
 */

import { objectJson } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition as Condition,
} from "@quorate/schema/api/certificates/v1";

/** A write of the object itself changes only its metadata. */
export const certificateStrategy: KindRules<CertificateSigningRequest> = {
  prepareCreate({ spec }, context) {
    for (const key of ["username", "uid", "groups", "extra"] as const) delete spec[key];
    if (context.userName !== "") spec.username = context.userName;
    if (context.userUid) spec.uid = context.userUid;
    if (context.userGroups.length > 0) spec.groups = [...context.userGroups];
    const extra = Object.entries(context.userExtra ?? {}).map(([key, values]) => [key, [...values]]);
    if (extra.length > 0) spec.extra = Object.fromEntries(extra);
  },

  prepareUpdate(next, current) {
    next.spec = current.spec;
  },

  prepareSubresource: {
    status({ status: { conditions = [] } }, { status: { conditions: old = [] } }, { now }) {
      keepApprovals(conditions, old);
      fillTimes(conditions, old, now);
    },
    approval(next, current, { now }) {
      const { conditions } = next.status;
      const { conditions: old = [], ...status } = current.status;
      fillTimes(conditions ?? [], old, now);
      next.spec = current.spec;
      next.status = conditions ? { conditions, ...status } : status;
    },
  },
};

/** A status write keeps approvals as they are; validation rejects adding or removing one. */
function keepApprovals(conditions: Condition[], old: readonly Condition[]): void {
  for (const type of ["Approved", "Denied"]) {
    const stored = old.filter((one) => one.type === type);
    const places = conditions.flatMap((one, index) => (one.type === type ? [index] : []));
    if (stored.length !== places.length) continue;
    places.forEach((place, index) => {
      conditions[place] = { ...stored[index]! };
    });
  }
}

/** A condition whose status stays keeps its transition time. */
function fillTimes(conditions: readonly Condition[], old: readonly Condition[], now: string): void {
  const stateOf = ({ type, status }: Condition) => objectJson([type, status]);
  const transitions = new Map(old.map((one) => [stateOf(one), one.lastTransitionTime]));
  for (const condition of conditions) {
    condition.lastUpdateTime ??= now;
    condition.lastTransitionTime ??= transitions.get(stateOf(condition)) ?? now;
  }
}
