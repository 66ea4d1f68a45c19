/** Requests whose client leaves while the server is still deciding on them. */
import { setTimeout } from "node:timers/promises";
import type { Admission } from "@quorate/admission";
import type { Authorizer } from "@quorate/auth";
import { forbiddenAccess } from "@quorate/object";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

/** Makes the next call of a step wait. */
class Pause {
  #next: { reached: () => void; released: Promise<void> } | undefined;

  pass(): Promise<void> | undefined {
    const next = this.#next;
    this.#next = undefined;
    next?.reached();
    return next?.released;
  }

  /** `send` starts a request, and returns what cancels it. */
  async cancelDuring(send: () => () => void): Promise<void> {
    const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    this.#next = { reached: reached.resolve, released: released.promise };
    const cancel = send();
    await reached.promise;
    await setTimeout(50);
    cancel();
    await setTimeout(100);
    released.resolve();
    await setTimeout(50);
  }
}

const [authorizing, admitting] = [new Pause(), new Pause()];
const ALLOWED = { decision: "allow", reason: "" } as const;
const authorizer = {
  authorize: () => authorizing.pass()?.then(() => ALLOWED) ?? ALLOWED,
} as unknown as Authorizer;
const admission: Admission = {
  mutates: () => true,
  validates: () => false,
  mutate: ({ oldObject, resource }) => {
    if (oldObject?.metadata.name === "many-100") throw forbiddenAccess(resource, "many-100", "it stays");
    return oldObject?.metadata.name?.startsWith("many-") ? setTimeout(20) : admitting.pass();
  },
  validate: () => {},
};
const test = testWithServer({ authorizer, admission });

test.serial("a cancelled DELETE does not run without the options in its body", async (t) => {
  const { admin } = t.context;
  await admin.post(CONFIG_MAPS, configMap("kept"));
  await authorizing.cancelDuring(() => {
    const stream = admin.open("DELETE", `${CONFIG_MAPS}/kept`, { dryRun: ["All"] });
    return () => stream.on("error", () => {}).close(8);
  });
  t.is((await admin.get(`${CONFIG_MAPS}/kept`)).status, 200);
});

test.serial("a create that is cancelled during admission is not written afterwards", async (t) => {
  const { admin } = t.context;
  await admitting.cancelDuring(() => {
    const stream = admin.open("POST", CONFIG_MAPS, configMap("late"));
    return () => stream.on("error", () => {}).close(8);
  });
  t.is((await admin.get(`${CONFIG_MAPS}/late`)).status, 404);
});

test.serial("a deletecollection that fails deletes nothing after its response", async (t) => {
  const { admin } = t.context;
  const path = `${CONFIG_MAPS}?labelSelector=many`;
  for (let i = 100; i < 160; i++)
    await admin.post(CONFIG_MAPS, {
      ...configMap(""),
      metadata: { name: `many-${i}`, labels: { many: "" } },
    });
  t.is((await admin.delete(path)).status, 403);
  const left = async () => (await admin.get(path)).json.items.length;
  const atResponse = await left();
  await setTimeout(150);
  t.deepEqual([atResponse > 1, await left()], [true, atResponse]);
});
