/** Opens the bucket of a URL. The S3 client is loaded only for an `s3://` URL. */
import { parseBackupUrl } from "../backup-settings.ts";
import type { Bucket } from "./bucket.ts";
import { FolderBucket } from "./folder-bucket.ts";

/** Sends no request. A folder is created by its first use only for a `writer`. Throws BAD_FLAGS. */
export async function openBucket(url: string, role: "writer" | "reader"): Promise<Bucket> {
  const location = parseBackupUrl(url, role === "writer" ? "--backup-url" : "--from");
  if ("folder" in location) return new FolderBucket(location.folder, role === "writer");
  const { S3Bucket } = await import("./s3-bucket.ts");
  return new S3Bucket(location);
}
