/**
 * A separate entry point for the client end of a message port, so that a client of a replica in another
 * thread does not load the replica's code.
 */
export { MessagePortCarrier } from "./frame-carrier.ts";
export { PortKv } from "./port-kv.ts";
