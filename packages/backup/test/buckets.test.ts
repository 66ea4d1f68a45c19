import { randomBytes } from "node:crypto";
import { mkdtemp, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import type { Bucket } from "../src/bucket/bucket.ts";
import { openBucket } from "../src/bucket/open-bucket.ts";
import { MockS3, sendError } from "./support/mock-s3.ts";
import { startSeaweedFs, WEED } from "./support/seaweedfs.ts";

// With these the SDK asks no other source for credentials.
delete process.env.AWS_PROFILE;
Object.assign(process.env, {
  AWS_ACCESS_KEY_ID: "test-key",
  AWS_SECRET_ACCESS_KEY: "test-secret",
  AWS_EC2_METADATA_DISABLED: "true",
});

const LARGE = randomBytes(9 * 2 ** 20);

async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-bucket-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

async function bucketAt(t: ExecutionContext, url: string): Promise<Bucket> {
  const bucket = await openBucket(url, "writer");
  t.teardown(() => bucket.close());
  return bucket;
}

async function mocked(t: ExecutionContext) {
  const s3 = new MockS3();
  t.teardown(() => s3.close());
  return { s3, bucket: await bucketAt(t, `s3://backups/a prefix?endpoint=${await s3.listen()}`) };
}

function* broken(): Generator<Buffer> {
  yield LARGE;
  throw new Error("the source failed");
}

async function keepsTheContract(t: ExecutionContext, bucket: Bucket, count = 8): Promise<void> {
  const names = Array.from({ length: count }, (_, i) => `a/changes/${String(i).padStart(4, "0")}`);
  for (const name of [...names, "b/x", "c/x", "d/x"]) await bucket.put(name, [Buffer.from(name)]);
  const listed = names.slice(2).map((name) => ({ name, bytes: name.length }));
  t.deepEqual(await Readable.from(bucket.list("a/changes", names[1])).toArray(), listed);
  t.deepEqual(await bucket.folders(), ["a", "b", "c", "d"]);
  await bucket.put("b/x", [LARGE.subarray(0, 100), LARGE.subarray(100)]);
  await t.throwsAsync(bucket.put("b/x", broken()), { message: /the source failed/ });
  t.true(LARGE.equals(await buffer(bucket.get("b/x"))));
  await bucket.removeUnfinished("b", Date.now());
  for (const name of ["b/x", "b/absent"]) await bucket.remove(name);
  await t.throwsAsync(buffer(bucket.get("b/x")), { code: "BACKUP_MISSING" });
}

test("a folder is a bucket", async (t) => {
  await keepsTheContract(t, await bucketAt(t, join(await folderOf(t), "new")));
});

test("a folder that disappears during a listing is an outage, not the end of the objects", async (t) => {
  const url = join(await folderOf(t), "backup");
  const bucket = await bucketAt(t, url);
  for (const name of "ab") await bucket.put(`t/snapshots/${name}`, [Buffer.from(name)]);
  const listing = bucket.list("t/snapshots")[Symbol.asyncIterator]();
  t.like((await listing.next()).value, { name: "t/snapshots/a" });
  await rename(url, `${url}.away`);
  await t.throwsAsync(listing.next(), { code: "BACKUP_UNAVAILABLE" });
});

test("S3 is listed in pages and written in parts, and a failed upload is aborted", async (t) => {
  const { s3, bucket } = await mocked(t);
  await keepsTheContract(t, bucket);
  t.is(s3.uploads.size, 0);
  s3.uploads.set("left", { key: "a prefix/a/snapshot", parts: [] });
  await bucket.removeUnfinished("a", Date.now());
  t.is(s3.uploads.size, 0);
});

test("throttling, server errors, a reset, and an error in a 200 response are retried", async (t) => {
  const { s3, bucket } = await mocked(t);
  const faults = new Map<RegExp, Parameters<typeof sendError>[1]>([
    [/^POST .*uploads/, 503],
    [/partNumber=1/, 500],
    [/partNumber=2/, 0],
    [/^POST .*uploadId/, 200],
  ]);
  s3.fault = ({ method, url }, response) => {
    const [when, status] = [...faults].find(([pattern]) => pattern.test(`${method} ${url}`)) ?? [];
    if (!when) return false;
    faults.delete(when);
    return status
      ? sendError(response, status, status === 503 ? "SlowDown" : "InternalError")
      : !!response.destroy();
  };
  await bucket.put("a/large", [LARGE]);
  t.is(faults.size, 0);
  s3.fault = (_request, response) => {
    s3.fault = undefined;
    response
      .writeHead(200, { "content-length": LARGE.length })
      .write(LARGE.subarray(0, 2 ** 20), () => response.destroy());
    return true;
  };
  t.true(LARGE.equals(await buffer(bucket.get("a/large"))));
});

test("a lasting error is not retried, and names the place and the fix", async (t) => {
  const { s3, bucket } = await mocked(t);
  let requests = 0;
  s3.fault = (_request, response) => ++requests > 0 && sendError(response, 404, "NoSuchBucket");
  const message = /^s3:\/\/backups\/a prefix: NoSuchBucket: .*create the bucket$/;
  await t.throwsAsync(buffer(bucket.get("a/x")), { code: "BACKUP_UNAVAILABLE", message });
  t.is(requests, 1);
});

test("a response that is no complete listing is an error, not the end of the objects", async (t) => {
  const { s3, bucket } = await mocked(t);
  for (const [body, message] of [
    ["<!doctype html><html><body>Console</body></html>", /is not a listing: check that the endpoint/],
    ["<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>", /supports ListObjectsV2/],
  ] as const) {
    s3.fault = (_request, response) => !!response.end(body);
    await t.throwsAsync(bucket.folders(), { code: "BACKUP_UNAVAILABLE", message });
  }
});

test("a download resumes at its place where the server ignores the range", async (t) => {
  const { s3, bucket } = await mocked(t);
  let requests = 0;
  s3.fault = (_request, response) => {
    response.writeHead(200, { "content-length": LARGE.length });
    if (++requests > 2) response.end(LARGE);
    else response.write(LARGE.subarray(0, requests * 1_000_001), () => response.socket!.end());
    return true;
  };
  t.true(LARGE.equals(await buffer(bucket.get("a/large"))));
});

test("an object is removed where the server responds that it does not exist", async (t) => {
  const { s3, bucket } = await mocked(t);
  s3.fault = (_request, response) => sendError(response, 404, "NoSuchKey");
  await t.notThrowsAsync(bucket.remove("a/x"));
});

(WEED ? test : test.skip)("SeaweedFS is a bucket, beyond a page of 1,000 keys (needs weed)", async (t) => {
  const endpoint = await startSeaweedFs(t, await folderOf(t), "backups");
  await keepsTheContract(t, await bucketAt(t, `s3://backups/cluster?endpoint=${endpoint}`), 1010);
});
