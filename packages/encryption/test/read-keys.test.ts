import { ManualClock, silent } from "@quorate/base";
import test from "ava";
import { noEncryptionMeter } from "../src/encryption-meter.ts";
import { KmsUnreachable } from "../src/kms/kms-unreachable.ts";
import { ReadKeys } from "../src/kms/read-keys.ts";

test("readers wait only once for a key of a plugin that does not respond", async (t) => {
  t.timeout(5_000);
  const clock = new ManualClock();
  const calls: { resolve(key: Uint8Array): void; reject(error: Error): void }[] = [];
  const decrypt = () => new Promise<Uint8Array>((resolve, reject) => calls.push({ resolve, reject }));
  let recovered = () => {};
  const hasRecovered = new Promise<void>((resolve) => {
    recovered = resolve;
  });
  const keys = new ReadKeys(
    "vault",
    { decrypt },
    { clock, log: silent, meter: noEncryptionMeter, recovered },
  );
  const stored = { keyId: "1", source: Buffer.from("seed"), annotations: {}, sourceType: 1 };
  const first = keys.find(stored) as Promise<unknown>;
  calls[0]!.reject(new KmsUnreachable("deadline exceeded"));
  await t.throwsAsync(first, { instanceOf: KmsUnreachable });

  clock.advance(1_000);
  await t.throwsAsync(keys.find(stored) as Promise<unknown>, { instanceOf: KmsUnreachable });
  t.is(calls.length, 2);

  calls[1]!.resolve(Buffer.alloc(32));
  await hasRecovered;
  t.false(keys.find(stored) instanceof Promise);
});
