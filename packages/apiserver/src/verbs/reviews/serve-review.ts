/** What all reviews share: they are posted, filled in, and sent back; nothing is stored. */
import { bindNamespace, formatTime, type KubernetesObject } from "@quorate/object";
import type { ResourceRequest } from "../../resource-request.ts";
import { PLAIN_OFFER } from "../../response/media-type.ts";
import { admissionRequest, mutate, type WriteKind } from "../admit.ts";
import { readSent } from "../read-sent.ts";

/** As on any create, clients can't set these. */
const SYSTEM_METADATA = [
  "uid",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
  "selfLink",
] as const;

/** `fill` sets the review's status, or throws if the review is invalid. */
export async function serveReview(
  request: ResourceRequest,
  fill: (review: KubernetesObject) => void | Promise<void>,
): Promise<void> {
  const { api, exchange, kind } = request;
  const media = api.representation.negotiate(exchange, PLAIN_OFFER);
  const { object: review, options } = await readSent(request, kind, "CreateOptions");
  bindNamespace(review, request.namespace);
  for (const key of SYSTEM_METADATA) delete review.metadata[key];
  const now = formatTime(api.clock.wallMs());
  await request.fields.update(undefined, review, { manager: request.managerOf(options), now });
  const write: WriteKind = { operation: "CREATE", dryRun: options.dryRun, options: options.given };
  await mutate(request, write, review, undefined);
  await api.admission.validate(admissionRequest(request, write, review, undefined));
  await fill(review);
  api.representation.sendValue(exchange, 201, kind, review, media);
}
