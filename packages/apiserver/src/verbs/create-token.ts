/**
 * serviceaccounts/token (TokenRequest): issues a service account token, optionally bound to a pod, node or
 * Secret.
 */
import type { TokenBindings, TokenReference } from "@quorate/auth";
import { messageOf } from "@quorate/base";
import {
  badRequest,
  conflict,
  type FieldError,
  formatTime,
  type GroupVersionKind,
  hasField,
  internalError,
  invalid,
  invalidObject,
  type KubernetesObject,
  methodNotAllowed,
  numberIn,
  objectIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { ObjectLookup, type StoredObject } from "@quorate/registry";
import { parseApiVersion } from "@quorate/schema";
import type { TokenRequestSpec } from "@quorate/schema/api/authentication/v1";
import type { ResourceRequest } from "../resource-request.ts";
import { PLAIN_OFFER } from "../response/media-type.ts";
import { admissionRequest, mutate, type WriteKind } from "./admit.ts";
import { readSent } from "./read-sent.ts";
import { tokenRequestErrors } from "./token-request-errors.ts";

const TOKEN_REQUEST: GroupVersionKind = {
  group: "authentication.k8s.io",
  version: "v1",
  kind: "TokenRequest",
};
const DEFAULT_SECONDS = 3600;
/**
 * The lifetime that kubelets request: such tokens are extended, and their use after this time raises a
 * warning.
 */
const WARN_ONLY_SECONDS = 3607;

/** Responds with the request and the token in its status. */
export async function createToken(request: ResourceRequest): Promise<void> {
  const { api, exchange, namespace, name } = request;
  const { tokens } = api;
  if (tokens === undefined) throw methodNotAllowed();
  const media = api.representation.negotiate(exchange, PLAIN_OFFER);
  const { object: body, options } = await readSent(request, TOKEN_REQUEST, "CreateOptions");
  const { dryRun, given } = options;
  const write: WriteKind = { operation: "CREATE", dryRun, kind: TOKEN_REQUEST, options: given };
  requireIdentity(request, body);
  body.metadata.namespace = namespace;
  const account = referenceTo(await request.enterStore().get(namespace, name));
  body.spec ??= {};
  if (!hasField(body.spec, "expirationSeconds")) body.spec["expirationSeconds"] = DEFAULT_SECONDS;
  // Compat: NodeRestriction compares the audience that a kubelet requests or omits with the pod's.
  await mutate(request, write, body, undefined);
  fillIn(request, body, account.uid, tokens.audiences);
  requireValid(request, body);
  await api.admission.validate(admissionRequest(request, write, body, undefined));
  const bindings = await bindingsOf(request, body);
  const seconds = shortened(request, body);
  const audiences = stringsIn(body.spec, "audiences");
  const isExtended =
    tokens.options.extendsExpiration !== false &&
    bindings.pod !== undefined &&
    seconds === WARN_ONLY_SECONDS &&
    audiences.every((audience) => tokens.audiences.includes(audience));
  const { token, id } = await tokens
    .issue({
      namespace,
      account,
      audiences,
      expirationSeconds: isExtended ? tokens.extendedSeconds : seconds,
      warnAfterSeconds: isExtended ? seconds : 0,
      bindings,
    })
    .catch((error: unknown) => {
      throw internalError(`failed to generate token: ${messageOf(error)}`, { cause: error });
    });
  exchange.audit?.annotate("authentication.kubernetes.io/issued-credential-id", `JTI=${id}`);
  const expirationTimestamp = formatTime(api.clock.wallMs() + seconds * 1000);
  body.status = { token, expirationTimestamp };
  api.representation.sendValue(exchange, 201, TOKEN_REQUEST, body, media);
}

function requireIdentity(request: ResourceRequest, { metadata }: KubernetesObject): void {
  const errors: FieldError[] = [];
  for (const key of ["name", "namespace"] as const) {
    const given = metadata[key] ?? "";
    if (given === "" || given === request[key]) continue;
    errors.push(invalid(`metadata.${key}`, given, `must match the service account ${key} if specified`));
  }
  if (errors.length > 0) throw invalidObject(TOKEN_REQUEST, request.name, errors);
}

function fillIn(
  request: ResourceRequest,
  body: KubernetesObject,
  uid: string,
  audiences: readonly string[],
): void {
  const { metadata } = body;
  if (metadata.uid && metadata.uid !== uid) {
    const head = `the UID in the token request (${metadata.uid})`;
    const why = `${head} does not match the UID of the service account (${uid})`;
    if (request.api.schema.gates.isEnabled("TokenRequestServiceAccountUIDValidation")) {
      throw conflict({ group: TOKEN_REQUEST.group, resource: TOKEN_REQUEST.kind }, request.name, why);
    }
    request.exchange.audit?.annotate("authentication.k8s.io/token-request-uid-mismatch", why);
    const future = "In the future, this will return a conflict error";
    request.exchange.warn(`${why} but TokenRequestServiceAccountUIDValidation is not enabled. ${future}`);
  }
  Object.assign(metadata, {
    name: request.name,
    namespace: request.namespace,
    uid,
    creationTimestamp: formatTime(request.api.clock.wallMs()),
  });
  if (stringsIn(body.spec, "audiences").length === 0) body.spec = { ...body.spec, audiences: [...audiences] };
  body.status = { token: "", expirationTimestamp: null };
}

/** The token's lifetime in seconds, which may be shorter than requested. */
function shortened({ api, exchange }: ResourceRequest, { spec }: KubernetesObject): number {
  const seconds = numberIn(spec, "expirationSeconds");
  const { maxExpirationSeconds: max = 0 } = api.tokens!.options;
  if (max === 0 || seconds <= max) return seconds;
  exchange.warn(`requested expiration of ${seconds} seconds shortened to ${max} seconds`);
  spec!["expirationSeconds"] = max;
  return max;
}

function requireValid({ api }: ResourceRequest, { spec }: KubernetesObject): void {
  const errors = tokenRequestErrors(spec as TokenRequestSpec, api.schema.gates);
  if (errors.length > 0) throw invalidObject(TOKEN_REQUEST, "", errors);
}

async function bindingsOf(request: ResourceRequest, { spec }: KubernetesObject): Promise<TokenBindings> {
  if (!hasField(spec, "boundObjectRef")) return {};
  const wanted = objectIn(spec, "boundObjectRef");
  const [kind, name] = [stringIn(wanted, "kind"), stringIn(wanted, "name")];
  const { group = "", version = "" } = parseApiVersion(stringIn(wanted, "apiVersion")) ?? {};
  const core = group === "" ? kind : "";
  if (core !== "Pod" && core !== "Node" && core !== "Secret") {
    throw badRequest(`cannot bind token to object of type ${group}/${version}, Kind=${kind}`);
  }
  const resource = `${kind.toLowerCase()}s`;
  const namespace = core === "Node" ? "" : request.namespace;
  const object = await request.api.stores.store("", resource).get(namespace, name);
  if (core === "Pod" && object.valueAt("spec.serviceAccountName") !== request.name) {
    const why = "to pod running with different serviceaccount name.";
    throw badRequest(`cannot bind token for serviceaccount "${request.name}" ${why}`);
  }
  const reference = referenceTo(object);
  const uid = stringIn(wanted, "uid");
  if (uid !== "" && uid !== reference.uid) {
    const why = "does not match the UID in record. The object might have been deleted and then recreated";
    const text = `the UID in the bound object reference (${uid}) ${why}`;
    throw conflict({ group, resource: kind }, name, text);
  }
  if (core === "Secret") return { secret: reference };
  if (core === "Node") return { node: reference };
  return { pod: reference, ...(await nodeOf(request, object)) };
}

/** The node of a pod, for information: it may be gone. */
async function nodeOf(request: ResourceRequest, pod: StoredObject): Promise<TokenBindings> {
  const name = pod.valueAt("spec.nodeName");
  if (typeof name !== "string" || name === "") return {};
  const node = await new ObjectLookup(request.api.stores).find("", "nodes", "", name);
  return { node: node ? referenceTo(node) : { name } };
}

function referenceTo(object: StoredObject): TokenReference {
  return { name: object.name, uid: object.metadataValue("uid") ?? "" };
}
