import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { freePorts } from "@quorate/base/free-ports";
import test from "ava";
import { MemberProcess } from "../src/member-process.ts";

test("a stopping member is not killed within the time that its shutdown flags give it", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-stop-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const [securePort, peerPort] = await freePorts(2);
  const logFile = join(folder, "m1.log");
  const args = [
    `--data-dir=${join(folder, "m1")}`,
    "--bind-address=127.0.0.1",
    `--secure-port=${securePort}`,
    `--listen-peer-urls=https://127.0.0.1:${peerPort}`,
    "--shutdown-delay-duration=100ms",
    "--shutdown-watch-termination-grace-period=1m",
  ];
  const member = new MemberProcess({ name: "m1", args, logFile, restart: false });
  t.teardown(() => member.kill("SIGKILL"));
  member.start();
  await once(member, "ready");

  mock.timers.enable({ apis: ["setTimeout"] });
  const stopped = member.stop();
  mock.timers.tick(60_000);
  mock.timers.reset();
  await stopped;
  t.regex(await readFile(logFile, "utf8"), /"msg":"stopped"/);
});
