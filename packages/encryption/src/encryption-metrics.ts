/** Metrics of encryption at rest, under kube-apiserver's names. */
import { ConfigurationMetrics, hashText } from "@quorate/config";
import type { Meter } from "@quorate/metrics";
import type { EncryptionMeter } from "./encryption-meter.ts";

const exponential = (start: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => start * 2 ** index);

/** The gRPC status name of a call's result, also if it is the cause of another error. */
function statusOf(error: unknown): string {
  if (error === undefined) return "OK";
  for (let at: unknown = error; at instanceof Error; at = at.cause) {
    if ("grpcStatus" in at) return String(at.grpcStatus);
  }
  return "unknown-non-grpc";
}

/** The meter of one process; `serverId` identifies it in the labels. */
export function encryptionMetrics(meter: Meter, serverId: string): EncryptionMeter {
  const storage = "apiserver_storage";
  const envelope = "apiserver_envelope_encryption";
  const apiserver_id_hash = hashText(serverId);
  const durations = meter.histogram(
    `${storage}_transformation_duration_seconds`,
    "Latencies in seconds of value transformation operations.",
    exponential(5e-6, 25),
  );
  const transformations = meter.counter(
    `${storage}_transformation_operations_total`,
    "Total number of transformations, by status.",
  );
  const misses = meter.counter(
    `${storage}_envelope_transformation_cache_misses_total`,
    "Misses in the cache of data encryption keys (DEKs).",
  );
  const keyDurations = meter.histogram(
    `${storage}_data_key_generation_duration_seconds`,
    "Latencies in seconds of data encryption key (DEK) generation operations.",
    exponential(5e-6, 14),
  );
  const kmsDurations = meter.histogram(
    `${envelope}_kms_operations_latency_seconds`,
    "KMS operation duration with gRPC error code status total.",
    exponential(1e-4, 20),
  );
  const keyUses = meter.counter(
    `${envelope}_key_id_hash_total`,
    "Number of times a keyID is used, by transformation type and provider.",
  );
  const keyUsedAt = meter.gauge(
    `${envelope}_key_id_hash_last_timestamp_seconds`,
    "The last time in seconds when a keyID was used.",
    "max",
  );
  const keyReportedAt = meter.gauge(
    `${envelope}_key_id_hash_status_last_timestamp_seconds`,
    "The last time in seconds when a keyID was returned by the Status RPC call.",
    "max",
  );
  const badKeys = meter.counter(
    `${envelope}_invalid_key_id_from_status_total`,
    "Number of times an invalid keyID is returned by the Status RPC call.",
  );
  const keysCached = meter.gauge(
    `${envelope}_dek_source_cache_size`,
    "Cached DEK sources, each decrypted once by the KMS.",
  );
  const configuration = new ConfigurationMetrics(meter, "encryption", apiserver_id_hash);
  const now = (): number => Date.now() / 1000;
  return {
    transformed(resource, transformation_type, transformer_prefix, seconds, error) {
      const status = statusOf(error);
      transformations.child({ resource, transformation_type, transformer_prefix, status }).value++;
      if (error === undefined) durations.child({ transformation_type, transformer_prefix }).observe(seconds);
    },
    keyMade: (seconds) => keyDurations.child({}).observe(seconds),
    keyMissed: () => void misses.child({}).value++,
    kmsResponded(provider_name, method_name, seconds, error) {
      kmsDurations.child({ provider_name, method_name, grpc_status_code: statusOf(error) }).observe(seconds);
    },
    keyUsed(transformation_type, provider_name, keyId) {
      const labels = { transformation_type, provider_name, key_id_hash: hashText(keyId), apiserver_id_hash };
      keyUses.child(labels).value++;
      keyUsedAt.child(labels).value = now();
    },
    keyReported(provider_name, keyId) {
      const labels = { provider_name, key_id_hash: hashText(keyId), apiserver_id_hash };
      keyReportedAt.child(labels).value = now();
    },
    badKeyReported: (provider_name, error) => void badKeys.child({ provider_name, error }).value++,
    keysCached(provider_name, count) {
      keysCached.child({ provider_name }).value = count;
    },
    configured: (hash) => configuration.configured(hash),
    reloaded: (isSuccess) => configuration.reloaded(isSuccess),
  };
}
