/** The mandatory FlowSchemas and PriorityLevelConfigurations: they always exist and are mostly immutable. */

import { lookupTable } from "@quorate/base";
import { type FieldError, invalid, semanticEqual } from "@quorate/object";
import type {
  FlowSchema,
  FlowSchemaSpec,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
} from "@quorate/schema/api/flowcontrol/v1";

const EVERYTHING = {
  resourceRules: [
    { verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true, namespaces: ["*"] },
  ],
  nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
};

const groups = (...names: string[]) => names.map((name) => ({ kind: "Group", group: { name } }));

const SCHEMAS: Readonly<Record<string, FlowSchemaSpec>> = lookupTable({
  exempt: {
    priorityLevelConfiguration: { name: "exempt" },
    matchingPrecedence: 1,
    rules: [{ subjects: groups("system:masters"), ...EVERYTHING }],
  },
  "catch-all": {
    priorityLevelConfiguration: { name: "catch-all" },
    matchingPrecedence: 10_000,
    distinguisherMethod: { type: "ByUser" },
    rules: [{ subjects: groups("system:unauthenticated", "system:authenticated"), ...EVERYTHING }],
  },
});

const CATCH_ALL_LEVEL: PriorityLevelConfigurationSpec = {
  type: "Limited",
  limited: { nominalConcurrencyShares: 5, limitResponse: { type: "Reject" }, lendablePercent: 0 },
};

/** Field errors of a mandatory flow schema that differs from what it must be. */
export function validateMandatorySchema({ metadata, spec }: FlowSchema): FieldError[] {
  const { name = "" } = metadata;
  if (!Object.hasOwn(SCHEMAS, name) || semanticEqual(spec, SCHEMAS[name])) return [];
  return [invalid("spec", spec, `spec of '${name}' must equal the fixed value`)];
}

/** Errors if a mandatory priority level differs from its fixed spec; the shares of `exempt` may change. */
export function validateMandatoryLevel({ metadata, spec }: PriorityLevelConfiguration): FieldError[] {
  if (metadata.name === "exempt") {
    const { exempt: _, ...rest } = spec;
    if (semanticEqual(rest, { type: "Exempt" })) return [];
    return [
      invalid("spec", spec, "spec of 'exempt' except the 'spec.exempt' field must equal the fixed value"),
    ];
  }
  if (metadata.name !== "catch-all" || semanticEqual(spec, CATCH_ALL_LEVEL)) return [];
  return [invalid("spec", spec, "spec of 'catch-all' must equal the fixed value")];
}
