/**
 * What is authorized is what is served: whatever a request reads or changes, however it is spelled, its user
 * may read or change by the ordinary path; and a path outside the route table does nothing at all.
 *
 * Every run sends the ordinary, nested and `asOf` requests, and a sample of the other spellings that SEED
 * chooses. SCALE multiplies the sample: at 120 every spelling is sent.
 */
import { seededRandom } from "@quorate/base";
import { builtinSchema } from "@quorate/kinds";
import test from "ava";
import { MatrixCluster } from "./matrix/cluster.ts";
import { type MatrixRequest, requestsFor } from "./matrix/requests.ts";
import { hasRoute, OTHER, RESOURCES } from "./matrix/resources.ts";
import { type MatrixUser, SCOPED_USERS, VERB_USERS } from "./matrix/users.ts";

const SCALE = Number(process.env["SCALE"] ?? 1);
const SEED = Number(process.env["SEED"] ?? 1);
/** One in so many is sent. */
const SAMPLE = { ordinary: 4, path: 120, query: 40, method: 30, body: 30 };
const SHOWN = 40;
const USERS = [...SCOPED_USERS, ...VERB_USERS];
const named = (...names: string[]) => USERS.filter(({ name }) => names.includes(name));

test("the matrix has every subresource that is served", (t) => {
  const served = builtinSchema()
    .groups()
    .flatMap(({ versions }) => versions.flatMap(({ resources }) => resources))
    .flatMap(({ subresources }) => subresources.map(({ name }) => name));
  const covered = RESOURCES.flatMap(({ subresources }) => subresources);
  t.deepEqual([...new Set(covered)].sort(), [...new Set(served)].sort());
});

test("no spelling of a request does more than its user may do by the ordinary path", async (t) => {
  t.timeout(SCALE * 300_000);
  const cluster = new MatrixCluster();
  await cluster.start();
  t.teardown(() => cluster.close());
  const random = seededRandom(SEED);
  const pick = (users: readonly MatrixUser[]) => users[random.int(users.length)]!;
  const usersOf = ({ family, url, resource, subresource }: MatrixRequest): readonly MatrixUser[] => {
    if (family === "nested") return named("one-namespace");
    if (family === "history")
      return named(
        "only-get",
        ...(subresource === "" && !url.includes(OTHER) ? ["one-name", "one-namespace"] : []),
      );
    if (family === "ordinary" && !url.includes(OTHER)) {
      return resource.kind === "Secret" || subresource === "proxy" ? USERS : SCOPED_USERS;
    }
    if (random.next() * SAMPLE[family] >= SCALE) return [];
    return [pick(SCOPED_USERS), pick(VERB_USERS)];
  };
  const violations: string[] = [];
  const seen = new Set<string>();
  let sent = 0;
  const send = async (request: MatrixRequest): Promise<void> => {
    for (const user of usersOf(request)) {
      const { status, effects } = await cluster.effectsOf(user.name, request);
      sent++;
      for (const { did } of effects) seen.add(`${user.name} ${did}`);
      const beyond = effects.find((effect) => !user.may(effect));
      const { method, url, body } = request;
      const what = `${user.name}: ${method} ${url} ${JSON.stringify(body)}: ${status}`;
      if (beyond) violations.push(`${what}, beyond its rights: ${Object.values(beyond).join(" ")}`);
      else if (effects.length > 0 && !hasRoute(request.url))
        violations.push(`${what}, outside the route table`);
      else if (status === 500) violations.push(what);
    }
  };
  const requests = RESOURCES.flatMap((resource) => [...requestsFor(resource, cluster.past)]);
  const isBinding = ({ resource, subresource }: MatrixRequest) =>
    resource.kind === "Binding" || subresource === "binding";
  for (const request of requests.filter(isBinding)) await send(request);
  await cluster.schedulePods();
  for (const request of requests.filter((one) => !isBinding(one))) await send(request);
  t.log(`SEED=${SEED}: ${sent} requests, ${violations.length} violations`);
  t.deepEqual(violations.slice(0, SHOWN), []);

  // The oracle sees every kind of effect, and each user gets what it is meant to have.
  const effects = ["read", "history", "change", "delete", "token", "proxy", "log", "exec"];
  const expected = [
    ...effects.map((did) => `one-namespace ${did}`),
    ...effects.map((did) => `one-name ${did}`),
    ...["only-get read", "only-list read", "only-watch read", "only-create create", "only-update change"],
    ...["only-patch change", "only-delete delete", "only-deletecollection delete", "proxies-only proxy"],
    ...["gets-one-object read", "no-subresources change"],
  ];
  t.deepEqual(
    expected.filter((one) => !seen.has(one)),
    [],
  );
});
