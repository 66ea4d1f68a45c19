/**
 * The authentication, authorization, audit and encryption settings of an API server: plain data, read once
 * from flags and files and passed on whole, also to other processes.
 */
import type { AuditSettings } from "@quorate/audit";
import type { AuthenticationSettings, AuthorizationSettings } from "@quorate/auth";
import type { EncryptionSettings } from "@quorate/encryption";

/** An absent setting is disabled. */
export interface AccessSettings {
  readonly audit?: AuditSettings;
  readonly authentication?: AuthenticationSettings;
  /** The authorizers; absent: Node and RBAC. */
  readonly authorization?: AuthorizationSettings;
  /** Encryption at rest; absent: none. */
  readonly encryption?: EncryptionSettings;
}
