import { request as httpsRequest } from "node:https";
import { StaleCacheFilter } from "../src/chain/stale-cache-filter.ts";
import type { Exchange } from "../src/exchange.ts";
import { Warnings } from "../src/response/warnings.ts";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();

function headersOf(...texts: string[]): string[] {
  const warnings = new Warnings();
  for (const text of texts) warnings.add(text);
  return warnings.headers().map((header) => Buffer.from(header, "latin1").toString("utf8"));
}

test("a warning is quoted, in UTF-8, and said once", (t) => {
  t.deepEqual(headersOf('a "b" \\', "grüße 🚀", "grüße 🚀", ""), [
    '299 - "a \\"b\\" \\\\"',
    '299 - "grüße 🚀"',
  ]);
  t.deepEqual(headersOf("a\nb\u0085", "half \ud83d"), ['299 - "a%0Ab%C2%85"', '299 - "half \ufffd"']);
});

test("warnings that are too many are cut, the earlier ones too, and end at the limit", (t) => {
  const texts = Array.from({ length: 40 }, (_, index) => `${index} ${"🚀".repeat(500)}`);
  const headers = headersOf(...texts);
  t.is(headers.length, 16);
  for (const header of headers) t.is(Array.from(header).length, 256 + '299 - ""'.length);
  t.is(headersOf(...texts.slice(0, 8))[0], `299 - "${texts[0]}"`);
});

test("an audit id of any letters comes back as it was sent, in both protocols", async (t) => {
  const { admin, started } = t.context;
  const id = "prüfung-🚀";
  const headers = { "audit-id": Buffer.from(id).toString("latin1") };
  const first = await admin.get("/version", headers);
  t.is(Buffer.from(String(first.headers["audit-id"]), "latin1").toString(), id);
  const second = await new Promise((resolve, reject) => {
    const options = { ca: started.ca, ...started.admin, headers, agent: false };
    const request = httpsRequest(`${started.server.url}/version`, options);
    request.on("response", (answer) => resolve(answer.resume().headers["audit-id"]));
    request.on("error", reject);
    request.end();
  });
  t.is(Buffer.from(String(second), "latin1").toString(), id);
});

test("a field of any name is warned of, in both protocols, and the server lives on", async (t) => {
  const { admin, started } = t.context;
  const body = `{"metadata":{"name":"rocket"},"🚀":1,"🚀":2}`;
  const expected = ['299 - "unknown field \\"🚀\\""', '299 - "duplicate field \\"🚀\\""'].join(", ");
  const sent = await admin.post(`${CONFIG_MAPS}?dryRun=All`, body);
  t.is(sent.status, 201);
  t.is(Buffer.from(String(sent.headers["warning"]), "latin1").toString(), expected);
  const warning = await new Promise((resolve, reject) => {
    const options = { method: "POST", ca: started.ca, ...started.admin, agent: false };
    const request = httpsRequest(`${started.server.url}${CONFIG_MAPS}?dryRun=All`, {
      ...options,
      headers: { "content-type": "application/json" },
    });
    request.on("response", (answer) => resolve(answer.resume().headers["warning"]));
    request.on("error", reject);
    request.end(body);
  });
  t.is(Buffer.from(String(warning), "latin1").toString(), expected);
  t.is((await admin.post(CONFIG_MAPS, configMap("after"))).status, 201);
});

test("responses from old knowledge say how old it is", (t) => {
  const said: string[] = [];
  const exchange = { warn: (text: string) => said.push(text) } as unknown as Exchange;
  new StaleCacheFilter({ ageMs: () => 0 }).apply(exchange);
  t.deepEqual(said, []);
  new StaleCacheFilter({ ageMs: () => 41_200 }).apply(exchange);
  t.deepEqual(said, ["no quorum: this member's caches, including roles, may be 42 s old"]);
});
