import test from "ava";
import { stopOpeningApi } from "../src/member/stop-opening-api.ts";

test("a start that hangs is aborted and not waited for", async (t) => {
  const givenUp = new AbortController();
  await stopOpeningApi(new Promise(() => {}), givenUp);
  t.true(givenUp.signal.aborted);
});

test("an open server is stopped, and a failed start is no error of the stop", async (t) => {
  t.plan(1);
  await stopOpeningApi(Promise.resolve({ stop: async () => void t.pass() }), new AbortController());
  await stopOpeningApi(Promise.reject(new Error("no port")), new AbortController());
});
