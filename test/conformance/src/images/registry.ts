/**
 * A read-only OCI registry. containerd uses it as the mirror of all registries, so it goes by the last part
 * of an image's name alone, and has every tag. An image is assembled when it is first pulled.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream/promises";
import { messageOf } from "@quorate/base";
import { note } from "../rig/command.ts";
import type { Layer } from "./layer.ts";

const MANIFEST = "application/vnd.oci.image.manifest.v1+json";
const CONFIG = "application/vnd.oci.image.config.v1+json";
const LAYER = "application/vnd.oci.image.layer.v1.tar";
const PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** The layers of an image, lowest first, and fields of its OCI configuration. */
export interface Image {
  readonly layers: readonly Layer[];
  readonly config: { readonly Entrypoint?: string[]; readonly Cmd?: string[]; readonly User?: string };
}

/** How to assemble each image, by the last part of its name. */
export type Images = ReadonlyMap<string, () => Promise<Image>>;

interface Content {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly body: Buffer | Layer;
}

/** Serves the images over HTTP at a free port, and returns its URL. */
export async function startRegistry(address: string, images: Images): Promise<string> {
  const contents = new Map<string, Content>();
  const add = (content: Content) => {
    contents.set(content.digest, content);
    return { mediaType: content.mediaType, digest: content.digest, size: content.size };
  };
  const addJson = (mediaType: string, value: object) => {
    const body = Buffer.from(JSON.stringify(value));
    const digest = `sha256:${createHash("sha256").update(body).digest("hex")}`;
    return add({ mediaType, digest, size: body.length, body });
  };
  const addImage = ({ layers, config }: Image, tag: string) => {
    const descriptor = addJson(CONFIG, {
      architecture: process.arch === "x64" ? "amd64" : process.arch,
      os: "linux",
      // Tests that update a pod to another tag expect another image ID.
      config: { Env: [PATH], Labels: { tag }, ...config },
      rootfs: { type: "layers", diff_ids: layers.map(({ digest }) => digest) },
    });
    const descriptors = layers.map((layer) => add({ ...layer, mediaType: LAYER, body: layer }));
    return addJson(MANIFEST, {
      schemaVersion: 2,
      mediaType: MANIFEST,
      config: descriptor,
      layers: descriptors,
    });
  };
  const serve = async (request: IncomingMessage, response: ServerResponse) => {
    const [, name = "", reference = ""] = /([^/]+)\/(?:manifests|blobs)\/([^/?]+)/.exec(request.url!) ?? [];
    const image = reference.startsWith("sha256:") ? undefined : await images.get(name)?.();
    const content = contents.get(image ? addImage(image, reference).digest : reference);
    if (!content) return void response.writeHead(404).end();
    const { mediaType, digest, size, body } = content;
    response.writeHead(200, {
      "content-type": mediaType,
      "content-length": size,
      "docker-content-digest": digest,
    });
    if (request.method === "HEAD") response.end();
    else if (Buffer.isBuffer(body)) response.end(body);
    else await pipeline(createReadStream(body.path), response);
  };
  const server = createServer((request, response) => {
    serve(request, response).catch((error) => {
      if (!response.headersSent) note(`the registry can't serve ${request.url}: ${messageOf(error)}`);
      response.destroy();
    });
  });
  await once(server.listen(0, address).unref(), "listening");
  return `http://${address}:${(server.address() as AddressInfo).port}`;
}
