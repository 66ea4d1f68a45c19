/** The audit policy, audit events, and their log and webhook backends. */

export { Audit } from "./audit.ts";
export { AuditPolicy } from "./audit-policy.ts";
export { AuditRecord } from "./audit-record.ts";
export { type AuditSettings, openAudit } from "./open-audit.ts";
