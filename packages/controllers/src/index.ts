export type { AuthenticationInfo } from "./bootstrap/authentication-info.ts";
export { type ControllerName, type ControllerSelection, selectControllers } from "./controller-selection.ts";
export { type IdentityLeaseOptions, identityLeaseName } from "./identity/identity-lease.ts";
export type { Leadership } from "./leadership.ts";
export type { SettleMs } from "./namespace/namespace-deletion.ts";
export type { ApiServerLeases } from "./service/api-server-leases.ts";
export { type RunningControllers, startControllers } from "./start-controllers.ts";
