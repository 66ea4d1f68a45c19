/** SeaweedFS as a real S3 server on loopback, where `weed` is on the PATH. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { CreateBucketCommand, S3Client } from "@aws-sdk/client-s3";
import { freePorts } from "@quorate/base/free-ports";
import type { ExecutionContext } from "ava";

export const WEED = (process.env.PATH ?? "")
  .split(delimiter)
  .map((folder) => join(folder, "weed"))
  .find((file) => existsSync(file));

/** Resolves with its endpoint once it has the bucket, for the credentials of the environment. */
export async function startSeaweedFs(t: ExecutionContext, folder: string, Bucket: string): Promise<string> {
  const credentials = [
    { accessKey: process.env.AWS_ACCESS_KEY_ID, secretKey: process.env.AWS_SECRET_ACCESS_KEY },
  ];
  const config = join(folder, "s3.json");
  await writeFile(
    config,
    JSON.stringify({ identities: [{ name: "test", credentials, actions: ["Admin"] }] }),
  );
  const names = ["s3", "master", "volume", "filer"].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
  const ports = await freePorts(names.length);
  const args = [
    ...["server", "-s3", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", `-dir=${folder}`, `-s3.config=${config}`],
    ...["-master.volumeSizeLimitMB=64", "-master.telemetry=false", "-s3.port.iceberg=0"],
    ...names.map((name, at) => `-${name}=${ports[at]}`),
  ];
  const child = spawn(WEED!, args, { cwd: folder, stdio: "ignore" });
  const ended = once(child, "close");
  t.teardown(() => child.kill("SIGKILL") && (ended as Promise<never>));
  const endpoint = `http://127.0.0.1:${ports[0]}`;
  const client = new S3Client({ endpoint, region: "us-east-1", forcePathStyle: true, maxAttempts: 1 });
  for (const end = Date.now() + 90_000; ; await pause(250)) {
    try {
      await client.send(new CreateBucketCommand({ Bucket }));
      client.destroy();
      return endpoint;
    } catch (error) {
      if (Date.now() > end || child.exitCode !== null) throw error;
    }
  }
}
