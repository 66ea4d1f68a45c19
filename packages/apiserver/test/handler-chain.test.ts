import { ManualClock } from "@quorate/base";
import type { RequestStream } from "@quorate/http2";
import { builtinSchema } from "@quorate/kinds";
import test from "ava";
import type { Filter } from "../src/chain/filter.ts";
import { HandlerChain } from "../src/chain/handler-chain.ts";
import { PanicGuard } from "../src/chain/panic-guard.ts";
import { Exchange } from "../src/exchange.ts";

/** A request whose connection refuses whatever it is given. */
function brokenRequest(aborted: () => void): RequestStream {
  const refuse = () => {
    throw new Error("no header");
  };
  return {
    method: "GET",
    url: "/",
    headers: {},
    sink: { destroyed: false, writableEnded: false },
    respond: refuse,
    refuseBody: refuse,
    abort: aborted,
  } as unknown as RequestStream;
}

test("what fails at a request's end breaks off that request only", async (t) => {
  const logged: string[] = [];
  let aborted = 0;
  const failing: Filter = {
    apply() {
      throw new Error("first");
    },
    finish() {
      throw new Error("last");
    },
  };
  const chain = new HandlerChain(
    new PanicGuard(
      (_level, _message, fields) => logged.push(String(fields?.error).split("\n")[0]!),
      builtinSchema(),
    ),
    [failing],
  );
  const request = brokenRequest(() => aborted++);
  await chain.run(new Exchange(request, new ManualClock()));
  t.true(aborted > 0);
  t.deepEqual(logged, ["Error: first", "Error: no header", "Error: last", "Error: no header"]);
});
