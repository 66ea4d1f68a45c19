/**
 * The contract suite of Kv, for every provider and transport: LocalKv here; the replica, the worker's port
 * and gRPC in their packages. Each subject has its own file beside this one.
 */
import type { KvContractOptions } from "./kv-harness.ts";
import { kvLeaseContract } from "./kv-lease-contract.ts";
import { kvRangeContract } from "./kv-range-contract.ts";
import { kvTxnContract } from "./kv-txn-contract.ts";
import { kvWatchContract } from "./kv-watch-contract.ts";

/** Declares the suite's tests. */
export function kvContract(options: KvContractOptions): void {
  kvRangeContract(options);
  kvTxnContract(options);
  kvWatchContract(options);
  kvLeaseContract(options);
}
