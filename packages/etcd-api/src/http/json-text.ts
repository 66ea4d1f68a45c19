/** Parses the JSON of gateway clients: integers beyond 2^53 are preserved as strings. */
import { parseJsonInt64 } from "@quorate/base";
import { GRPC, RpcError } from "../rpc/rpc-error.ts";

/** Throws INVALID_ARGUMENT for what is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return parseJsonInt64(text);
  } catch (error) {
    throw new RpcError(GRPC.INVALID_ARGUMENT, `the body is not JSON: ${(error as Error).message}`);
  }
}
