/**
 * A prefix of an S3 bucket as a `Bucket`. Credentials, signatures and retries with backoff are the AWS SDK's.
 * Bound: one part of an upload is in memory at a time.
 */
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  type ListObjectsV2Output,
  PutObjectCommand,
  S3Client,
  UploadPartCommand,
} from "@aws-sdk/client-s3";
import { CodedError, messageOf } from "@quorate/base";
import type { S3Location } from "../backup-settings.ts";
import type { Bucket, BucketObject, Chunks } from "./bucket.ts";

/** S3 takes 10,000 parts of at least 5 MiB, so an object may have 78 GiB. */
const PART_BYTES = 8 * 2 ** 20;
const ATTEMPTS = 4;
const CONNECT_MS = 5_000;
const SILENCE_MS = 15_000;
const PARTIAL_CONTENT = 206;

const CREDENTIALS = "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE";
const FIXES = new Map([
  ["NoSuchBucket", "create the bucket"],
  ["AccessDenied", "allow these credentials to list, get, put and delete objects"],
  ["InvalidAccessKeyId", CREDENTIALS],
  ["SignatureDoesNotMatch", CREDENTIALS],
  ["CredentialsProviderError", CREDENTIALS],
]);

/** Parts of equal size, which some servers require, and a last one that is shorter or as long. */
async function* partsOf(chunks: Chunks): AsyncGenerator<{ readonly body: Buffer; readonly isLast: boolean }> {
  let held: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    held.push(chunk);
    bytes += chunk.length;
    while (bytes > PART_BYTES) {
      const all = Buffer.concat(held);
      yield { body: all.subarray(0, PART_BYTES), isLast: false };
      held = [all.subarray(PART_BYTES)];
      bytes -= PART_BYTES;
    }
  }
  yield { body: Buffer.concat(held), isLast: true };
}

/** Safety: the SDK takes any 200 for a listing, and objects that a listing lacks count as lost or absent. */
function listingProblem(page: ListObjectsV2Output): string | undefined {
  if (page.IsTruncated && !page.NextContinuationToken) {
    return "the listing is truncated and has no continuation token: use a server that supports ListObjectsV2";
  }
  if ((page.IsTruncated ?? page.Name ?? page.Contents ?? page.CommonPrefixes) !== undefined) return undefined;
  return "the response is not a listing: check that the endpoint is the server's S3 API";
}

/** With an endpoint of its own the bucket is addressed by path, as MinIO, Ceph and SeaweedFS expect. */
export class S3Bucket implements Bucket {
  readonly url: string;
  readonly #client: S3Client;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #closed = new AbortController();
  readonly #options = { abortSignal: this.#closed.signal };

  constructor({ bucket, prefix, endpoint, region }: S3Location) {
    this.url = `s3://${bucket}/${prefix}`.slice(0, -1);
    this.#bucket = bucket;
    this.#prefix = prefix;
    const { env } = process;
    // The SDK is bundled, so its advice to upgrade it or Node is nothing that an operator can follow.
    env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= "true";
    this.#client = new S3Client({
      endpoint,
      region: region ?? (env.AWS_REGION || env.AWS_DEFAULT_REGION || "us-east-1"),
      followRegionRedirects: true,
      forcePathStyle: Boolean(endpoint ?? (env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL)),
      maxAttempts: ATTEMPTS,
      // Compat: many servers reject the SDK's default checksums. The signature covers the body's SHA-256.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
      requestHandler: { connectionTimeout: CONNECT_MS, socketTimeout: SILENCE_MS },
    });
  }

  async put(name: string, chunks: Chunks): Promise<void> {
    const [client, options, object] = [this.#client, this.#options, this.#object(name)];
    const Parts: { PartNumber: number; ETag: string | undefined }[] = [];
    let UploadId: string | undefined;
    try {
      for await (const { body: Body, isLast } of partsOf(chunks)) {
        if (isLast && !UploadId) {
          await client.send(new PutObjectCommand({ ...object, Body }), options);
          return;
        }
        UploadId ??= (await client.send(new CreateMultipartUploadCommand(object), options)).UploadId;
        const PartNumber = Parts.length + 1;
        const part = new UploadPartCommand({ ...object, UploadId, PartNumber, Body });
        Parts.push({ PartNumber, ETag: (await client.send(part, options)).ETag });
      }
      const complete = { ...object, UploadId, MultipartUpload: { Parts } };
      await client.send(new CompleteMultipartUploadCommand(complete), options);
    } catch (error) {
      // If this fails too, `removeUnfinished` does it later.
      if (UploadId) await this.#abort(object.Key, UploadId).catch(() => {});
      throw this.#failure(error);
    }
  }

  async *get(name: string): AsyncGenerator<Uint8Array> {
    let read = 0;
    // The SDK does not retry once the body has begun. Bound: a retry follows only on progress.
    for (let IfMatch: string | undefined; ; ) {
      const before = read;
      try {
        const Range = read > 0 ? `bytes=${read}-` : undefined;
        const command = new GetObjectCommand({ ...this.#object(name), Range, IfMatch });
        const { Body, ETag, $metadata } = await this.#client.send(command, this.#options);
        IfMatch = ETag;
        // A server or proxy may ignore the range, and send the object from its beginning.
        let at = $metadata.httpStatusCode === PARTIAL_CONTENT ? read : 0;
        for await (const chunk of Body as AsyncIterable<Uint8Array>) {
          const unread = chunk.subarray(read - at);
          at += chunk.length;
          read += unread.length;
          if (unread.length > 0) yield unread;
        }
        return;
      } catch (error) {
        if ((error as Error).name === "NoSuchKey") {
          throw new CodedError("BACKUP_MISSING", `${this.url}/${name} is missing`);
        }
        if (read === before) throw this.#failure(error);
      }
    }
  }

  async *list(folder: string, after?: string): AsyncGenerator<BucketObject> {
    for await (const { Contents = [] } of this.#pages(`${folder}/`, after)) {
      for (const { Key, Size = 0 } of Contents) yield { name: Key!.slice(this.#prefix.length), bytes: Size };
    }
  }

  async folders(): Promise<readonly string[]> {
    const names: string[] = [];
    for await (const { CommonPrefixes = [] } of this.#pages("")) {
      for (const { Prefix } of CommonPrefixes) names.push(Prefix!.slice(this.#prefix.length, -1));
    }
    return names;
  }

  async remove(name: string): Promise<void> {
    try {
      await this.#client.send(new DeleteObjectCommand(this.#object(name)), this.#options);
    } catch (error) {
      // Compat: S3 responds 204 for an absent object, as after a retry; some other servers 404.
      if ((error as Error).name !== "NoSuchKey") throw this.#failure(error);
    }
  }

  async removeUnfinished(folder: string, time: number): Promise<void> {
    // One page a call: later calls find the rest.
    const command = new ListMultipartUploadsCommand({
      Bucket: this.#bucket,
      Prefix: `${this.#prefix}${folder}/`,
    });
    const { Uploads = [] } = await this.#sent(this.#client.send(command, this.#options));
    for (const { Key, UploadId, Initiated } of Uploads) {
      if (Initiated && Initiated.getTime() < time) await this.#sent(this.#abort(Key!, UploadId!));
    }
  }

  close(): void {
    this.#closed.abort();
    this.#client.destroy();
  }

  async *#pages(prefix: string, after?: string) {
    const request = {
      Bucket: this.#bucket,
      Prefix: this.#prefix + prefix,
      Delimiter: "/",
      StartAfter: after && this.#prefix + after,
    };
    let ContinuationToken: string | undefined;
    do {
      const command = new ListObjectsV2Command({ ...request, ContinuationToken });
      const page = await this.#sent(this.#client.send(command, this.#options));
      const problem = listingProblem(page);
      if (problem) throw this.#failure(new Error(problem));
      yield page;
      ContinuationToken = page.IsTruncated ? page.NextContinuationToken : undefined;
    } while (ContinuationToken);
  }

  #abort(Key: string, UploadId: string): Promise<unknown> {
    const command = new AbortMultipartUploadCommand({ Bucket: this.#bucket, Key, UploadId });
    return this.#client.send(command, this.#options);
  }

  #object(name: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.#bucket, Key: this.#prefix + name };
  }

  #sent<Response>(request: Promise<Response>): Promise<Response> {
    return request.catch((error: unknown) => {
      throw this.#failure(error);
    });
  }

  #failure(error: unknown): Error {
    if (error instanceof CodedError) return error;
    const { name, code } = error as NodeJS.ErrnoException;
    const parts = [this.url, name === "Error" ? "" : name, messageOf(error) || code, FIXES.get(name)];
    return new CodedError("BACKUP_UNAVAILABLE", parts.filter(Boolean).join(": "), { cause: error });
  }
}
