/** Create and update strategy of LimitRanges. */
import type { KindRules } from "@quorate/schema";
import type { LimitRange } from "@quorate/schema/api/core/v1";

function storeEmptyAsNull({ spec }: LimitRange): void {
  if (spec?.limits?.length === 0) spec.limits = null;
}

/** Compat: a LimitRange without a name gets a UUID as one. */
export const limitRangeStrategy: KindRules<LimitRange> = {
  prepareCreate(range) {
    range.metadata.name ||= range.metadata.uid;
    storeEmptyAsNull(range);
  },
  prepareUpdate: storeEmptyAsNull,
};
