/** Encryption at rest: providers, KMS, and a Kv that encrypts. */
export { readEncryptionConfiguration } from "./encryption-configuration.ts";
export { openDecrypter } from "./open-decrypter.ts";
export { type EncryptionSettings, openEncryption, type RunningEncryption } from "./open-encryption.ts";
