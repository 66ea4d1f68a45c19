/** The HTTP client of admission, conversion, authentication, authorization and audit webhooks. */
export { callWebhook, WebhookCallError, webhookTimedOut } from "./call-webhook.ts";
export { ConfiguredWebhooks, type ServiceRoute } from "./client-config.ts";
export { clientCounts } from "./client-counts.ts";
export { convertByWebhook } from "./conversion-webhooks.ts";
export type { ExecPlugin } from "./exec-plugin.ts";
export { type DocumentRoute, getDocument } from "./get-document.ts";
export { parseProxy } from "./http/find-proxy.ts";
export { type Connect, connectByHttp, hostPort } from "./http/http-proxy.ts";
export { TransportError } from "./http/transport-error.ts";
export { loadBottleneck } from "./load-bottleneck.cjs";
export { retryPauseMs } from "./retry-pause.ts";
export { type JsonShape, readReviewStatus } from "./review-status.ts";
export { checkSubjectAltNames } from "./server-identity.ts";
export { WebhookClient, type WebhookEndpoint } from "./webhook-client.ts";
export { type WebhookCredential, WebhookCredentials, type WebhookUsers } from "./webhook-credentials.ts";
