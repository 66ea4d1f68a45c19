/**
 * Who decides what users may do, in which order: plain data, of flags or of an AuthorizationConfiguration.
 */
import type { WebhookEndpoint } from "@quorate/webhook";
import type { AbacPolicy } from "./abac/abac-policy.ts";

/** An authorizer that is part of the server; its name is its type in lower case. */
export interface OwnAuthorizerSettings {
  readonly type: "AlwaysAllow" | "AlwaysDeny" | "ABAC" | "RBAC" | "Node";
  readonly name: string;
}

/** A server of others that is asked. */
export interface WebhookAuthorizerSettings {
  readonly type: "Webhook";
  readonly name: string;
  readonly endpoint: WebhookEndpoint;
  /** Of the SubjectAccessReviews that it is sent. */
  readonly version: "v1" | "v1beta1";
  readonly timeoutMs: number;
  /** How long its answers count; 0: for one request. */
  readonly allowedTtlMs: number;
  readonly refusedTtlMs: number;
  /** What counts where it does not answer. */
  readonly onFailure: "noOpinion" | "deny";
  /** CEL: it is asked only where all of them hold. */
  readonly matchConditions: readonly string[];
}

/** One authorizer of the list. */
export type AuthorizerSettings = OwnAuthorizerSettings | WebhookAuthorizerSettings;

/** The list, after the superusers' group, which goes first. */
export interface AuthorizationSettings {
  readonly authorizers: readonly AuthorizerSettings[];
  /** Of ABAC. */
  readonly policies?: readonly AbacPolicy[];
  /** The AuthorizationConfiguration, which is followed. */
  readonly file?: { readonly path: string; readonly hash: string };
}

/** What holds without a word: kubelets by what their pods need, everybody by roles. */
export const DEFAULT_AUTHORIZATION: AuthorizationSettings = {
  authorizers: [
    { type: "Node", name: "node" },
    { type: "RBAC", name: "rbac" },
  ],
};

/** All types, in the reference's order. */
export const AUTHORIZATION_MODES = ["AlwaysAllow", "AlwaysDeny", "ABAC", "Webhook", "RBAC", "Node"] as const;
