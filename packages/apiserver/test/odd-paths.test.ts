/**
 * Whoever may not read an object can't get at it by another way of writing its path. SEED reproduces a run.
 */
import { randomInt } from "node:crypto";
import { seededRandom } from "@quorate/base";
import { ApiClient } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const PATHS = 600;
const HIDDEN = "nobody-may-see-this";
const seed = Number(process.env["SEED"] ?? randomInt(2 ** 31));
const failures: string[] = [];
const test = testWithServer({
  log: (level, message, fields) => {
    if (level === "error") failures.push(`${message} ${JSON.stringify(fields)}`);
  },
});

test("odd paths lead nowhere", async (t) => {
  const { started, admin } = t.context;
  await admin.post(CONFIG_MAPS, { ...configMap("hidden"), data: { key: HIDDEN } });
  t.true((await admin.get(`${CONFIG_MAPS}/hidden`)).text.includes(HIDDEN));
  const bob = new ApiClient(started.server.url, started.ca, await started.issue("CN=bob"));
  t.teardown(() => bob.close());
  const random = seededRandom(seed);
  const pick = <T>(all: readonly T[]): T => all[random.int(all.length)]!;
  const open = ["/healthz", "/version", "/api", "/apis", "/openapi/v2", "/readyz"];
  const steps = [
    "/..",
    "/.",
    "//",
    "/%2e%2e",
    "/%2E",
    "%2f",
    "%2f..%2f",
    ";",
    "/;a=b",
    "%00",
    "%5c",
    "\\",
    "/ ",
    "?/",
    "%",
  ];
  const target = `${CONFIG_MAPS}${pick(["", "/hidden"])}`;
  const oddly = (path: string): string =>
    path
      .split("/")
      .map((part) => {
        const written =
          random.int(4) === 0 ? part.replace(/[a-z]/, (c) => `%${c.charCodeAt(0).toString(16)}`) : part;
        return random.int(5) === 0 ? `${written}${pick(steps)}` : written;
      })
      .join(pick(["/", "/", "/", "//", "%2f"]));
  for (let i = 0; i < PATHS; i += 50) {
    const paths = Array.from({ length: 50 }, () => {
      const path = `${pick(["", ...open])}${pick(["", ...steps])}${oddly(target)}`;
      return path.startsWith("/") ? path : `/${path}`;
    });
    const answers = await Promise.all(paths.map((path) => bob.get(path)));
    for (const [at, { status, text }] of answers.entries()) {
      const isRight = status < 500 && !text.includes(HIDDEN);
      if (!isRight) t.fail(`SEED=${seed}: ${paths[at]} gave ${status} ${text.slice(0, 200)}`);
    }
  }
  t.deepEqual(failures, []);
});

test("what clients think up makes no series of metrics", async (t) => {
  const { admin } = t.context;
  await admin.get("/api/v1/namespaces/default/configmaps/a/thought-up");
  await admin.get("/api/v1/namespaces/default/configmaps/a?dryRun=thought-up");
  const { text } = await admin.get("/metrics");
  t.true(text.includes('dry_run="invalid"'));
  t.false(text.includes("thought-up"));
});
