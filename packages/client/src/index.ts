/** A Kubernetes API client, for the commands, the testing API and simulated nodes. */
export { ApiClient } from "./api-client.ts";
