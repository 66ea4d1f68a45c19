import { once } from "node:events";
import type { ExecutionContext } from "ava";
import { ApiClient } from "./support/api-client.ts";
import { CONFIG_MAPS } from "./support/objects.ts";
import { type ServerContext, testWithServer } from "./support/with-server.ts";

const test = testWithServer({ limits: { goawayChance: 1 } });
type Context = ExecutionContext<ServerContext>;

test("clients are sent elsewhere behind a response, and what is under way goes on", async (t: Context) => {
  const { started } = t.context;
  const client = new ApiClient(started.server.url, started.ca, started.admin);
  const sentAway = once(client.session, "goaway");
  const watch = client.open("GET", `${CONFIG_MAPS}?watch=1`);
  await once(watch, "response");
  const [code] = await sentAway;
  t.is(code, 0);
  t.false(watch.closed);
  client.close();
  const next = new ApiClient(started.server.url, started.ca, started.admin);
  t.is((await next.get(CONFIG_MAPS)).status, 200);
  next.close();
});
