import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { get } from "node:https";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { freePorts } from "@quorate/base/free-ports";
import test from "ava";
import { temporaryFolder } from "./member-fixture.ts";

const COMMAND = fileURLToPath(new URL("../bin/quorate.mjs", import.meta.url));
const OPEN_FILES = 300;

const posixTest = process.platform === "win32" ? test.skip : test;

posixTest("more idle connections than descriptors, on every port, lock nobody out", async (t) => {
  const [api, etcd, peer] = (await freePorts(3)) as [number, number, number];
  const args = [
    ...[process.execPath, COMMAND, "serve", `--data-dir=${await temporaryFolder(t)}`, "--api-workers=2"],
    ...[
      "--bind-address=127.0.0.1",
      `--secure-port=${api}`,
      "--logging-format=json",
      "--client-cert-auth=false",
    ],
    ...[`--listen-client-urls=http://127.0.0.1:${etcd}`, `--listen-peer-urls=https://127.0.0.1:${peer}`],
  ];
  const child = spawn("sh", ["-c", `ulimit -n ${OPEN_FILES} && exec "$@" 2>&1`, "sh", ...args]);
  const closed = once(child, "close");
  t.teardown(() => child.kill("SIGKILL") && closed);
  const lines: string[] = [];
  const log = createInterface({ input: child.stdout }).on("line", (line) => lines.push(line));
  const until = async (text: RegExp) => {
    while (!lines.some((line) => text.test(line))) {
      await Promise.race([once(log, "line"), closed.then(() => Promise.reject(new Error(lines.join("\n"))))]);
    }
  };
  const flood = async (port: number) => {
    const sockets = Array.from({ length: OPEN_FILES + 50 }, () =>
      connect(port, "127.0.0.1").on("error", () => {}),
    );
    t.teardown(() => sockets.map((socket) => socket.destroy()));
    await Promise.allSettled(sockets.map((socket) => once(socket, "connect")));
  };
  await until(/ready to serve requests/);

  // While the workers stand still, their connections wait in the process that has the store.
  const workers = lines.flatMap((line) => /"workerPid":(\d+)/.exec(line)?.[1] ?? []).map(Number);
  t.is(workers.length, 2);
  for (const pid of workers) process.kill(pid, "SIGSTOP");
  try {
    await flood(api);
    await Promise.race([until(/too many client connections/), once(AbortSignal.timeout(30_000), "abort")]);
    t.regex(lines.join("\n"), /too many client connections/);
  } finally {
    for (const pid of workers) process.kill(pid, "SIGCONT");
  }
  const livez = () =>
    new Promise((resolve) => {
      get(`https://127.0.0.1:${api}/livez`, { rejectUnauthorized: false }, (response) =>
        resolve(response.resume().statusCode),
      ).on("error", () => resolve(undefined));
    });
  while ((await livez()) === undefined && child.exitCode === null);

  const session = connectHttp2(`https://127.0.0.1:${api}`, { rejectUnauthorized: false });
  t.teardown(() => session.destroy());
  const askSession = async () =>
    (await once(session.request({ ":path": "/livez" }).resume(), "response"))[0][":status"];
  await askSession();
  for (const port of [api, etcd, peer]) await flood(port);
  await until(/too many peer connections/);
  const body = JSON.stringify({ key: "YQ==", value: "A".repeat(1_400_000) });
  for (let put = 0; put < 10; put++) {
    const response = await fetch(`http://127.0.0.1:${etcd}/v3/kv/put`, { method: "POST", body });
    t.is(response.status, 200, await response.text());
  }
  t.is(await livez(), 200);
  t.is(await askSession(), 200, "a connection that has been used stays");
});
