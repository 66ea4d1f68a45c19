/** An API server's own writes and controllers rest while `quorate import` fills its store. */
import { SystemClock, silent } from "@quorate/base";
import { LocalKv } from "@quorate/mvcc";
import { ImportGuard } from "@quorate/server/import-guard";
import test, { type ExecutionContext } from "ava";
import { type CopyOptions, copyKeySpace } from "../src/commands/copy/copy-key-space.ts";

const clock = new SystemClock();
const put = (kv: LocalKv, key: string) => kv.put({ key: Buffer.from(key), value: Buffer.from("1") });

async function start(t: ExecutionContext) {
  const [source, target] = [await LocalKv.open({ clock }), await LocalKv.open({ clock })];
  t.teardown(() => Promise.all([source.close(), target.close()]));
  for (const key of ["/other/new", "/registry/new"]) await put(source, key);
  for (const key of ["/other/old", "/registry/old", "z"]) await put(target, key);
  const open = async () => {
    const guard = new ImportGuard({ kv: target, clock, log: silent });
    await guard.open();
    t.teardown(() => guard.close());
    return guard;
  };
  const copy = (more: Partial<CopyOptions>) =>
    copyKeySpace({ source, target, prefix: "", replace: true, ...more });
  return { target, open, copy };
}

test("nobody leads or writes from before the first deletion until after the comparison", async (t) => {
  const { target, open, copy } = await start(t);
  const guard = await open();
  const leadership = guard.suspend({ isLeader: true, onChange: () => () => {} });
  const changes: boolean[] = [];
  leadership.onChange(() => changes.push(leadership.isLeader));
  const phases = new Set<string>();
  await copy({
    progress: ({ phase }) => {
      phases.add(phase);
      t.throws(guard.requireWritable, { message: /quorate import is filling the store/ });
    },
  });
  await target.barrier();
  t.deepEqual([...phases], ["deleting", "copying", "verifying"]);
  t.deepEqual(changes, [false, true]);
  t.notThrows(guard.requireWritable);
});

test("an import that is interrupted while it deletes holds a restarted member, and is resumed", async (t) => {
  const { open, copy } = await start(t);
  const controller = new AbortController();
  await t.throwsAsync(
    copy({ signal: controller.signal, progress: () => controller.abort(new Error("stop")) }),
  );
  t.true((await open()).isImporting);
  t.like(await copy({ replace: false }), { isResumed: true, copied: { keys: 2 } });
  t.false((await open()).isImporting);
});

test("an import of keys outside the API server's prefix holds nobody", async (t) => {
  const { open, copy } = await start(t);
  const guard = await open();
  await copy({ prefix: "/other/", progress: () => t.false(guard.isImporting) });
});
