import test from "ava";
import { messageCodec } from "../src/codec/message-codec.ts";
import { fromJson } from "../src/http/json-message.ts";
import { b, openSurface } from "./surface.ts";

// A replica's log rejects a request with a number that is not a safe integer.
test("the extremes of int64 are decoded as safe integers, from protobuf and from JSON", (t) => {
  const limit = Buffer.from("18ffffffffffffffff7f", "hex");
  const minModRevision = Buffer.from("5080808080808080808001", "hex");
  const expected = { limit: Number.MAX_SAFE_INTEGER, min_mod_revision: Number.MIN_SAFE_INTEGER };
  t.like(messageCodec("etcdserverpb.RangeRequest").decode(Buffer.concat([limit, minModRevision])), expected);
  const json = { limit: "9223372036854775807", min_mod_revision: "-9223372036854775808" };
  t.like(fromJson("etcdserverpb.RangeRequest", json), expected);
});

test("a watch whose ID would come back as another is refused", async (t) => {
  const { url, client } = await openSurface(t);
  const body = JSON.stringify({ create_request: { key: "YQ==", watch_id: "4611686018427387905" } });
  const reader = (await fetch(`${url}/v3/watch`, { method: "POST", body })).body!.getReader();
  const { result } = JSON.parse(Buffer.from((await reader.read()).value).toString());
  await reader.cancel();
  t.like(result, { watch_id: "-1", canceled: true });
  t.regex(result.cancel_reason, /watch ID must be below/);
  const watch = client.open("Watch/Watch");
  watch.send({ create_request: { key: b("a"), watch_id: Number.MAX_SAFE_INTEGER - 1 } });
  t.like(await watch.next(), { watch_id: Number.MAX_SAFE_INTEGER - 1, canceled: false });
});
