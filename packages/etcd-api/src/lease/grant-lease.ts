/** Grants a lease for an authenticated caller. */
import type { Kv, LeaseGrantRequest, LeaseStatus } from "@quorate/mvcc";
import type { AccessCheck } from "../auth/access-check.ts";
import type { RpcCall } from "../rpc/rpc-call.ts";

/**
 * The state machine grants a lease to any caller, and members of every release must apply an entry alike. So
 * the caller is checked again once the grant is applied, and with it every change of auth before it; a caller
 * who fails that check has the lease revoked. Unlike a read barrier this costs a valid grant nothing.
 */
export async function grantLease(
  kv: Kv,
  access: AccessCheck,
  request: LeaseGrantRequest,
  call: RpcCall,
): Promise<LeaseStatus> {
  access.checkKnown(call);
  const options = access.optionsOf(call);
  const lease = await kv.leaseGrant(request, options);
  try {
    access.checkKnown(call);
  } catch (error) {
    // If this fails too, the lease expires.
    await kv.leaseRevoke(lease.id, { caller: options.caller }).catch(() => undefined);
    throw error;
  }
  return lease;
}
