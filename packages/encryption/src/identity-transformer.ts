/**
 * The provider `identity`: values as they are. Encrypted ones are rejected, so that the next provider is
 * tried.
 */
import { type DecryptedValue, isEncrypted, type Transformer } from "./transformer.ts";

/** The error for an encrypted value that reaches `identity`. */
const UNEXPECTED = "identity transformer tried to read encrypted data";

/** Keeps values in the clear. */
export const identityTransformer: Transformer = {
  encrypt: (value) => value,
  decrypt(stored): DecryptedValue {
    if (isEncrypted(stored)) throw new Error(UNEXPECTED);
    return { value: stored, isStale: false };
  },
};
