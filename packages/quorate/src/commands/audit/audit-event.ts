/** Events of an audit log (audit.k8s.io/v1), as far as commands read them. */

/** The requesting or the impersonated user. */
export interface EventUser {
  readonly username?: string;
  readonly groups?: readonly string[];
}

/** One line of the log. */
export interface AuditEvent {
  readonly stage: string;
  readonly verb: string;
  readonly requestURI: string;
  readonly user?: EventUser;
  readonly impersonatedUser?: EventUser;
  readonly userAgent?: string;
  readonly objectRef?: {
    readonly resource?: string;
    readonly namespace?: string;
    readonly name?: string;
    readonly apiGroup?: string;
    readonly subresource?: string;
  };
  readonly responseStatus?: { readonly code?: number; readonly message?: string; readonly reason?: string };
  readonly requestReceivedTimestamp: string;
  readonly stageTimestamp: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Undefined for a line that is not an event, such as one truncated by a full disk. */
export function parseAuditEvent(line: string): AuditEvent | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    const event = JSON.parse(line) as Partial<AuditEvent>;
    const isWhole = typeof event.stage === "string" && typeof event.stageTimestamp === "string";
    return isWhole ? (event as AuditEvent) : undefined;
  } catch {
    return undefined;
  }
}

/** How long the request had taken by then. */
export function durationMs({ requestReceivedTimestamp, stageTimestamp }: AuditEvent): number {
  return Math.max(0, Date.parse(stageTimestamp) - Date.parse(requestReceivedTimestamp));
}

/** `pods`, `pods/exec`, `deployments.apps`; "" for paths that are no resources. */
export function resourceOf({ objectRef }: AuditEvent): string {
  if (!objectRef?.resource) return "";
  const { resource, apiGroup, subresource } = objectRef;
  return `${resource}${apiGroup ? `.${apiGroup}` : ""}${subresource ? `/${subresource}` : ""}`;
}
