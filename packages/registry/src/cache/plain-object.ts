/** An object that is in no cache: the Status of an ERROR event, the stub in a BOOKMARK, a ComponentStatus. */
import { goJson, type KubernetesObject } from "@quorate/object";
import type { StoredObject } from "../stored-object.ts";
import { CachedObject } from "./cached-object.ts";

/** An object that was made for one response or event. */
export function plainObject(object: KubernetesObject, revision = 0): StoredObject {
  return new CachedObject("", object.metadata.name ?? "", revision, Buffer.from(goJson(object)));
}
