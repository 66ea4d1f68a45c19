/**
 * The provider `identity`: values as they are. Encrypted ones are refused, so that the next provider is
 * asked.
 */
import { isEncrypted, type OpenedValue, type Transformer } from "./transformer.ts";

/** What an encrypted value meets where none was expected. */
const UNEXPECTED = "identity transformer tried to read encrypted data";

/** Keeps values in the clear. */
export const identityTransformer: Transformer = {
  seal: (value) => value,
  open(stored): OpenedValue {
    if (isEncrypted(stored)) throw new Error(UNEXPECTED);
    return { value: stored, isStale: false };
  },
};
