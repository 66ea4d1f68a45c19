/** An object that is built for a response and not stored, as a StoredObject. */
import { goJson, type KubernetesObject, parseJson } from "@quorate/object";
import type { StoredObject } from "@quorate/registry";

/** Encodes on each call, since it is not shared. */
export class TransientObject implements StoredObject {
  readonly namespace = "";
  readonly name: string;
  readonly revision = 0;
  readonly json: Buffer;

  constructor(object: KubernetesObject) {
    this.name = object.metadata.name ?? "";
    this.json = Buffer.from(goJson(object));
  }

  decode(): KubernetesObject {
    return parseJson(this.json.toString("utf8")) as KubernetesObject;
  }

  encoded(_form: string, encode: (object: KubernetesObject) => Buffer): Buffer {
    return encode(this.decode());
  }
}
