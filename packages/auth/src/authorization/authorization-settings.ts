/** The authorizer chain: plain data, from flags or from an AuthorizationConfiguration. */
import type { WebhookEndpoint } from "@quorate/webhook";
import type { AbacPolicy } from "./abac/abac-policy.ts";

/** A built-in authorizer; its name is its type in lower case. */
export interface OwnAuthorizerSettings {
  readonly type: "AlwaysAllow" | "AlwaysDeny" | "ABAC" | "RBAC" | "Node";
  readonly name: string;
}

/** A webhook authorizer. */
export interface WebhookAuthorizerSettings {
  readonly type: "Webhook";
  readonly name: string;
  readonly endpoint: WebhookEndpoint;
  /** The API version of the SubjectAccessReviews sent to it. */
  readonly version: "v1" | "v1beta1";
  readonly timeoutMs: number;
  /** How long its responses are cached; 0: not at all. */
  readonly allowedTtlMs: number;
  readonly unauthorizedTtlMs: number;
  /** The failure policy. */
  readonly onFailure: "noOpinion" | "deny";
  /** CEL: it is called only if all of them are true. */
  readonly matchConditions: readonly string[];
}

/** One authorizer of the list. */
export type AuthorizerSettings = OwnAuthorizerSettings | WebhookAuthorizerSettings;

/** The chain; the check for `system:masters` always comes first. */
export interface AuthorizationSettings {
  readonly authorizers: readonly AuthorizerSettings[];
  /** Of ABAC. */
  readonly policies?: readonly AbacPolicy[];
  /** The AuthorizationConfiguration, which is reloaded on change. */
  readonly file?: { readonly path: string; readonly hash: string };
}

/** The default: Node, then RBAC. */
export const DEFAULT_AUTHORIZATION: AuthorizationSettings = {
  authorizers: [
    { type: "Node", name: "node" },
    { type: "RBAC", name: "rbac" },
  ],
};

/** All types, in kube-apiserver's order. */
export const AUTHORIZATION_MODES = ["AlwaysAllow", "AlwaysDeny", "ABAC", "Webhook", "RBAC", "Node"] as const;
