/**
 * DELETE with `ignoreStoreReadErrorWithClusterBreakingPotential` (AllowUnsafeMalformedObjectDeletion):
 * removes an object that can't be decrypted or decoded. It needs a verb of its own, besides `delete`.
 */
import { forbiddenAccess, type JsonObject, success } from "@quorate/object";
import type { WriteContext } from "@quorate/registry";
import type { ResourceRequest } from "../resource-request.ts";
import type { MediaType } from "../response/media-type.ts";
import { STATUS_KIND } from "../response/send-status.ts";

const VERB = "unsafe-delete-ignore-read-errors";

/** Responds with a Success Status; throws a 403 without that verb. */
export async function deleteUnsafely(
  request: ResourceRequest,
  context: WriteContext,
  media: MediaType,
): Promise<void> {
  const { api, exchange, info, user, ref, namespace, name } = request;
  exchange.audit?.annotate("apiserver.k8s.io/unsafe-delete-ignore-read-error", "");
  const { decision, reason } = await api.authorizer.authorize(user, { ...info, verb: VERB });
  if (decision !== "allow")
    throw forbiddenAccess(ref, name, `not permitted to do "${VERB}", reason: ${reason}`);
  await request.enterStore().delete(namespace, name, { ignoreReadErrors: true }, context);
  if (!context.dryRun)
    api.log("warn", "deleted an unreadable object", { path: exchange.path, user: user.name });
  // Compat: this Status names the kind, where that of other deletions names the resource.
  const status = success({ group: "", resource: request.resource.kind }, name, "");
  const body = { ...status, code: 200 } as unknown as JsonObject;
  api.representation.sendValue(exchange, 200, STATUS_KIND, body, { ...media, form: "" });
}
