/** Validation of NetworkPolicies. */
import { type FieldError, isStrictSubnet, parseCidr } from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import type {
  IPBlock,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  NetworkPolicySpec,
} from "@quorate/schema/api/networking/v1";
import {
  type Gated,
  hasInvalidSelectorValue,
  legacyCidrCheck,
  validateLabelSelector,
} from "../../generic/validation.ts";

const POLICY_TYPES = ["Ingress", "Egress"];

/** An ingress or egress rule. */
export interface PolicyRule {
  readonly field: string;
  readonly ports: readonly NetworkPolicyPort[];
  /** The path of `peers`. */
  readonly peersField: string;
  readonly peers: readonly NetworkPolicyPeer[];
}

/** The ingress rules, then the egress rules. */
export function rulesOf({ ingress = [], egress = [] }: NetworkPolicySpec): PolicyRule[] {
  const rule = (
    field: string,
    ports: NetworkPolicyPort[] = [],
    list = "",
    peers: NetworkPolicyPeer[] = [],
  ) => ({
    field,
    ports,
    peersField: `${field}.${list}`,
    peers,
  });
  return [
    ...ingress.map(({ ports, from }, index) => rule(`spec.ingress[${index}]`, ports, "from", from)),
    ...egress.map(({ ports, to }, index) => rule(`spec.egress[${index}]`, ports, "to", to)),
  ];
}

/** What an update may keep of the stored policy. */
interface Leniency {
  readonly allowsAnyValue: boolean;
  readonly checkCidr: (text: string) => string[];
}

/** A new NetworkPolicy. */
export function validateNetworkPolicy({ spec }: NetworkPolicy, context: Gated): FieldError[] {
  return validateSpec(spec, { allowsAnyValue: false, checkCidr: legacyCidrCheck(context) });
}

/** As on create, except that the form of CIDRs which the policy already had is not checked. */
export function validateNetworkPolicyUpdate(
  { spec }: NetworkPolicy,
  { spec: old }: NetworkPolicy,
  context: Gated,
): FieldError[] {
  const existing = rulesOf(old).flatMap(({ peers }) =>
    peers.flatMap(({ ipBlock }) => (ipBlock ? [ipBlock.cidr, ...(ipBlock.except ?? [])] : [])),
  );
  return validateSpec(spec, {
    allowsAnyValue: hasInvalidSelectorValue(old.podSelector),
    checkCidr: legacyCidrCheck(context, existing),
  });
}

function validateSpec(spec: NetworkPolicySpec, leniency: Leniency): FieldError[] {
  const errors = new FieldErrors();
  validateLabelSelector(spec.podSelector, "spec.podSelector", errors, leniency.allowsAnyValue);
  for (const { field, ports, peersField, peers } of rulesOf(spec)) {
    for (const [index, port] of ports.entries()) validatePort(port, `${field}.ports[${index}]`, errors);
    for (const [index, peer] of peers.entries())
      validatePeer(peer, `${peersField}[${index}]`, leniency, errors);
  }
  const { policyTypes = [] } = spec;
  if (policyTypes.length > POLICY_TYPES.length) {
    errors.invalid("spec.policyTypes", policyTypes, "may not specify more than two policyTypes");
    return errors.list;
  }
  policyTypes.forEach((type, index) => {
    if (!POLICY_TYPES.includes(type)) errors.notSupported(`spec.policyTypes[${index}]`, type, POLICY_TYPES);
  });
  return errors.list;
}

function validatePort(item: NetworkPolicyPort, field: string, errors: FieldErrors): void {
  const { port, endPort } = item;
  errors.oneOf(item, "protocol", field, ["TCP", "UDP", "SCTP"], POINTER);
  if (port !== undefined) errors.portNumberOrName(`${field}.port`, port);
  if (endPort === undefined) return;
  const at = `${field}.endPort`;
  if (typeof port === "number") {
    if (endPort < port) errors.invalid(at, endPort, "must be greater than or equal to `port`");
    errors.portNumber(at, endPort);
  } else {
    const why = port === undefined ? "not specified" : "non-numeric";
    errors.invalid(at, endPort, `may not be specified when \`port\` is ${why}`);
  }
}

function validatePeer(peer: NetworkPolicyPeer, field: string, leniency: Leniency, errors: FieldErrors): void {
  for (const key of ["podSelector", "namespaceSelector"] as const) {
    validateLabelSelector(peer[key], `${field}.${key}`, errors, leniency.allowsAnyValue);
  }
  const hasSelector = peer.podSelector || peer.namespaceSelector;
  if (peer.ipBlock) {
    validateIpBlock(peer.ipBlock, `${field}.ipBlock`, leniency, errors);
    if (hasSelector) errors.forbidden(field, "may not specify both ipBlock and another peer");
  } else if (!hasSelector) errors.required(field, "must specify a peer");
}

function validateIpBlock(block: IPBlock, field: string, { checkCidr }: Leniency, errors: FieldErrors): void {
  errors.requiredString(block, "cidr", field, checkCidr);
  const outer = parseCidr(block.cidr ?? "");
  if (!outer) return;
  block.except?.forEach((except, index) => {
    const at = `${field}.except[${index}]`;
    errors.string(at, except, checkCidr);
    const inner = parseCidr(except);
    if (inner && !isStrictSubnet(inner, outer))
      errors.invalid(at, except, "must be a strict subset of `cidr`");
  });
}
