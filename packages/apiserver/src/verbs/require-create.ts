/**
 * Who may change an object may not yet make one: an update or apply that creates asks for the verb `create`
 * too.
 */
import { forbiddenRequest } from "@quorate/auth";
import type { ResourceRequest } from "../resource-request.ts";

/** Throws a 403 where the user may not create the object that the request names. */
export async function requireCreate({ api, info, user }: ResourceRequest): Promise<void> {
  const attributes = { ...info, verb: "create" };
  const { decision, reason } = await api.authorizer.authorize(user, attributes);
  if (decision !== "allow") throw forbiddenRequest(user, attributes, reason);
}
