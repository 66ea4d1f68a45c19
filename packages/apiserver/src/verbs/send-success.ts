/** The response of an action that creates no object: a Success Status. */
import type { JsonObject } from "@quorate/object";
import type { ResourceRequest } from "../resource-request.ts";
import type { MediaType } from "../response/media-type.ts";
import { STATUS_KIND } from "../response/send-status.ts";

/** 201, as kube-apiserver responds to a create of a subresource of the object at `revision`. */
export function sendSuccess(request: ResourceRequest, media: MediaType, revision: number): void {
  const hasVersion = request.api.schema.gates.hasChange("ResourceVersionInSuccess");
  const body: JsonObject = {
    kind: "Status",
    apiVersion: "v1",
    metadata: hasVersion ? { resourceVersion: String(revision) } : {},
    status: "Success",
    code: 201,
  };
  request.api.representation.sendValue(request.exchange, 201, STATUS_KIND, body, media);
}
