/**
 * Permission to update does not include creating: an update or apply that creates also needs the verb
 * `create`.
 */
import { forbiddenRequest } from "@quorate/auth";
import type { ResourceRequest } from "../resource-request.ts";

/** Throws a 403 where the user may not create the object that the request names. */
export async function requireCreate({ api, info, user }: ResourceRequest): Promise<void> {
  const attributes = { ...info, verb: "create" };
  const { decision, reason } = await api.authorizer.authorize(user, attributes);
  if (decision !== "allow") throw forbiddenRequest(user, attributes, reason);
}
