/** The Kubernetes API client of the commands, the testing API and simulated nodes. */
export { ApiClient, type ApiClientOptions, type ApiEndpoint, STRATEGIC_PATCH } from "./api-client.ts";
export { ApiError } from "./api-error.ts";
export { readPages } from "./pages.ts";
export { linesOf, Reflector, type ReflectorHandlers } from "./reflector.ts";
