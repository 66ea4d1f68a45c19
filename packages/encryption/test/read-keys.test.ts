import { ManualClock, silent } from "@quorate/base";
import test from "ava";
import { noEncryptionMeter } from "../src/encryption-meter.ts";
import { KmsUnreachable } from "../src/kms/kms-unreachable.ts";
import { ReadKeys } from "../src/kms/read-keys.ts";

const stored = { keyId: "1", source: Buffer.from("seed"), annotations: {}, sourceType: 1 };

function open() {
  const clock = new ManualClock();
  const calls: PromiseWithResolvers<Uint8Array>[] = [];
  const plugin = { decrypt: () => calls[calls.push(Promise.withResolvers()) - 1]!.promise };
  const { promise: hasRecovered, resolve: recovered } = Promise.withResolvers<void>();
  const dependencies = { clock, log: silent, meter: noEncryptionMeter, recovered };
  return { clock, calls, plugin, hasRecovered, keys: new ReadKeys("vault", plugin, dependencies) };
}

for (const [what, failure] of [
  ["does not respond", new KmsUnreachable("deadline exceeded")],
  ["responds with an error", new Error("the vault does not respond")],
] as const) {
  test(`readers wait only once for a key of a plugin that ${what}`, async (t) => {
    t.timeout(5_000);
    const { clock, calls, hasRecovered, keys } = open();
    const first = keys.find(stored) as Promise<unknown>;
    calls[0]!.reject(failure);
    const expected = { is: await t.throwsAsync(first, { message: new RegExp(failure.message) }) };
    t.is(expected.is instanceof KmsUnreachable, failure instanceof KmsUnreachable);

    clock.advance(1_000);
    await t.throwsAsync(keys.find(stored) as Promise<unknown>, expected);
    t.is(calls.length, 2);

    calls[1]!.resolve(Buffer.alloc(32));
    await hasRecovered;
    t.false(keys.find(stored) instanceof Promise);
  });
}

test("a reader that did not wait is told of the key, though its retry had been evicted", async (t) => {
  t.timeout(5_000);
  const { clock, calls, hasRecovered, keys, plugin } = open();
  const others = Array.from({ length: 100 }, (_, index) => ({ ...stored, keyId: `other-${index}` }));
  const reads = [stored, ...others].map((one) => keys.find(one));
  for (const call of calls) call.reject(new Error("the vault is sealed"));
  await Promise.allSettled(reads);

  await t.throwsAsync(keys.find(stored) as Promise<unknown>);
  calls.at(-1)!.resolve(Buffer.alloc(32));
  // The other keys keep failing.
  plugin.decrypt = () => Promise.reject(new Error("no such key"));
  clock.advance(1_000);
  await hasRecovered;
  t.false(keys.find(stored) instanceof Promise);
});
