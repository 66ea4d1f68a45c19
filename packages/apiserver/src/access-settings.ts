/**
 * How a front door knows its clients and what it keeps of them: plain data, read from flags and files once
 * and handed on whole, to other processes too.
 */
import type { AuditSettings } from "@quorate/audit";
import type { AuthenticationSettings, AuthorizationSettings } from "@quorate/auth";
import type { EncryptionSettings } from "@quorate/encryption";

/** What is absent is off. */
export interface AccessSettings {
  readonly audit?: AuditSettings;
  readonly authentication?: AuthenticationSettings;
  /** Who decides what users may do; absent: kubelets by what their pods need, all by roles. */
  readonly authorization?: AuthorizationSettings;
  /** How values are kept in the store; absent: in the clear. */
  readonly encryption?: EncryptionSettings;
}
