/** PUT of an object, its status or another part that has the object's kind. */
import type { KubernetesObject } from "@quorate/object";
import { toStorage } from "../body/decode-object.ts";
import { bindIdentity } from "../body/object-identity.ts";
import { dropRepeatedOwners } from "../body/owner-references.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { OBJECT_OFFER } from "../response/media-type.ts";
import { mutate, type WriteKind, writeContext } from "./admit.ts";
import { readSent } from "./read-sent.ts";
import { requireCreate } from "./require-create.ts";
import { trackUpdate } from "./track-fields.ts";

/** Responds with the object as it is stored: a 201 where it was created, a 200 else. */
export async function updateObject(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec, resource } = request;
  const media = api.representation.negotiate(exchange, OBJECT_OFFER, codec);
  const sent = await readSent(request, request.kind, "UpdateOptions");
  const bind = (object: KubernetesObject): KubernetesObject => {
    bindIdentity(object, resource, request.namespace, request.name);
    dropRepeatedOwners(exchange, object);
    return object;
  };
  // The first attempt reuses the object decoded for checking the body; each retry decodes it again.
  let unused: KubernetesObject | undefined = bind(sent.object);
  const { dryRun, given } = sent.options;
  const write: WriteKind = { operation: "UPDATE", dryRun, options: given };
  const context = writeContext(request, write);
  const writer = { manager: request.managerOf(sent.options), now: context.now };
  const { object, created } = await request.enterStore().update(
    request.namespace,
    request.name,
    async (current) => {
      if (current === undefined) await requireCreate(request);
      const wanted = unused ?? bind(await sent.again());
      unused = undefined;
      const tracking = trackUpdate(request, current && codec.versioned(current), wanted, writer);
      if (tracking !== undefined) await tracking;
      const next = toStorage(api, wanted, resource);
      const operation = current === undefined ? "CREATE" : "UPDATE";
      const pending = mutate(request, { ...write, operation }, next, current);
      if (pending !== undefined) await pending;
      return next;
    },
    context,
    {
      createIfAbsent: resource.flags.createOnUpdate && request.subresource === undefined,
      sharesCurrent: true,
      // An update that names a uid is meant for that object and for no later one of the same name.
      preconditions: { uid: sent.object.metadata.uid },
    },
  );
  return api.representation.sendObject(exchange, created ? 201 : 200, object, codec, media);
}
