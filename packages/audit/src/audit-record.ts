/**
 * What is recorded of one request (audit.k8s.io/v1 Event). The filters of the chain fill it in; an event is
 * written at each stage that the policy does not omit. Bodies are kept as JSON text, and only if the level
 * includes them: nothing above the level is ever held here.
 */

import type { AccessAttributes } from "@quorate/auth";
import { type UserInfo, userInfoJson } from "@quorate/auth";
import type { Clock } from "@quorate/base";
import {
  formatMicroTime,
  goJson,
  isObject,
  type JsonObject,
  type KubernetesObject,
  type ObjectMeta,
  objectJson,
  parseJson,
  type Status,
} from "@quorate/object";
import type { AuditRule, AuditStage } from "./audit-policy.ts";
import { type AuditEvent, CHUNK_LENGTH, chunkOf, TRUNCATED } from "./event-forms.ts";
import { quoted, quotedWord } from "./quoted.ts";

/** Where events go. */
export interface AuditSink {
  /** It drops the bodies of an event that is larger. */
  readonly bodyBytesMax?: number;
  /** Whether a response has to wait until `write` has resolved for its last event. */
  readonly holdsResponses?: boolean;
  /**
   * Resolves once the event is stored as the backend's mode promises, false where it was lost. `previous` is
   * what `write` returned for the request's previous stage, which this event must not overtake.
   */
  write(event: AuditEvent, previous?: Promise<boolean>): boolean | Promise<boolean>;
}

/** What is known when a request arrives. */
export interface AuditedRequest {
  readonly auditId: string;
  readonly requestURI: string;
  readonly attributes: AccessAttributes;
  readonly user: UserInfo | undefined;
  readonly sourceIPs: readonly string[];
  readonly userAgent: string;
  readonly receivedAtMs: number;
}

/** The object reference in a request body. */
type NamedObject = Pick<ObjectMeta, "name" | "namespace" | "uid" | "resourceVersion">;

const UNNAMED: NamedObject = {};
/** Slower requests get latency annotations. */
const SLOW_MS = 500;
/** Bound: annotations of one event, as those of admission may be many. */
const ANNOTATIONS_MAX = 256;
/** Bound: the items of a list together. They are in memory until the event is stored. */
const LIST_LENGTH_MAX = 100 << 20;
const LIST_END = "]}";
/** Bound: as in kube-apiserver. Truncation drops an event that is too large without its bodies. */
const USER_AGENT_LENGTH_MAX = 1_024;

/** One per audited request; requests at level None have none. */
export class AuditRecord {
  readonly #rule: AuditRule;
  readonly #sink: AuditSink;
  readonly #clock: Clock;
  readonly #request: AuditedRequest;
  readonly #annotationKeys: string[] = [];
  /** Members of a JSON object. */
  #annotations = "";
  #object: NamedObject = UNNAMED;
  /** The parts that its events share, built for the first. */
  #head: string | undefined;
  #asked: string | undefined;
  #objectRef: string | undefined;
  #received: string | undefined;
  #code: number | undefined;
  #impersonated: UserInfo | undefined;
  #constraint = "";
  #status: Status | undefined;
  #requestObject: string | undefined;
  /** A large list is its text up to the items, and their chunks. */
  #responseObject: string | { readonly head: string; readonly chunks: readonly Buffer[] } | undefined;
  #previous: Promise<boolean> | undefined;
  #hasLostEvent = false;

  constructor(rule: AuditRule, sink: AuditSink, clock: Clock, request: AuditedRequest) {
    this.#rule = rule;
    this.#sink = sink;
    this.#clock = clock;
    this.#request = request;
  }

  get wantsRequest(): boolean {
    return this.#rule.level === "Request" || this.#rule.level === "RequestResponse";
  }

  get wantsResponse(): boolean {
    return this.#rule.level === "RequestResponse";
  }

  /** Whether the response has to wait for the last event; not the 500 for an event that was lost. */
  get holdsResponse(): boolean {
    return this.#sink.holdsResponses === true && !this.#hasLostEvent;
  }

  /** The first value of a key wins. `level`: the minimum level that records it, if above Metadata. */
  annotate(key: string, value: string, level?: "Request"): void {
    if (level === "Request" && !this.wantsRequest) return;
    const keys = this.#annotationKeys;
    if (keys.length >= ANNOTATIONS_MAX || keys.includes(key)) return;
    this.#annotations += `${keys.length === 0 ? "" : ","}${quotedWord(key)}:${quotedWord(value)}`;
    keys.push(key);
  }

  /** `constraint` is the kind of permission that allowed it; "" for the general one. */
  impersonated(user: UserInfo, constraint = ""): void {
    this.#impersonated = user;
    this.#constraint = constraint;
    this.#asked = undefined;
  }

  /** The decoded body of a write: it may name what the path doesn't. */
  sent(object: KubernetesObject): void {
    const { name, namespace, uid, resourceVersion } = object.metadata;
    this.#object = { name, namespace, uid, resourceVersion };
    this.#objectRef = undefined;
    if (this.wantsRequest) this.#requestObject = this.#jsonOf(object);
  }

  /** A patch as the client sent it; kept only where it is JSON, as the event has to be. */
  sentPatch(body: Buffer): void {
    if (!this.wantsRequest) return;
    try {
      this.#requestObject = objectJson(parseJson(body.toString("utf8")));
    } catch {
      this.#requestObject = undefined;
    }
  }

  /** A body that is no object of the resource: an applied configuration, the options of a deletion. */
  sentValue(value: object): void {
    if (this.wantsRequest) this.#requestObject = goJson(value);
  }

  /** The object of the response; read only if the level includes it. */
  respondedWith(body: () => KubernetesObject): void {
    if (this.wantsResponse) this.#responseObject = this.#jsonOf(body());
  }

  /**
   * A list as the response, if `wantsResponse`. `items`, the rows of a Table, are read one by one, and take
   * `bytes` as stored.
   */
  async respondedWithList(
    list: KubernetesObject,
    items: AsyncIterable<object>,
    bytes: number,
  ): Promise<void> {
    if (bytes > LIST_LENGTH_MAX) return this.annotate(TRUNCATED, "true");
    const { bodyBytesMax = LIST_LENGTH_MAX } = this.#sink;
    const chunks: Buffer[] = [];
    let text = "";
    let length = 0;
    for await (const item of items) {
      if (text.length >= CHUNK_LENGTH) {
        chunks.push(chunkOf(text));
        text = "";
      }
      const json = `${length === 0 ? "" : ","}${this.#jsonOf(item)}`;
      text += json;
      length += json.length;
      if (length > LIST_LENGTH_MAX) return this.annotate(TRUNCATED, "true");
      if (length <= bodyBytesMax) continue;
      // The sink would have to parse the whole event to drop its bodies.
      this.#requestObject = undefined;
      return this.annotate(TRUNCATED, "true");
    }
    const head = `${goJson(list).slice(0, -1)},"${isTable(list) ? "rows" : "items"}":[`;
    this.#responseObject =
      chunks.length === 0 ? head + text + LIST_END : { head, chunks: [...chunks, chunkOf(text)] };
  }

  /** A Status as the response. */
  respondedStatus(status: Status): void {
    this.#status = status;
    this.#code = status.code;
    if (this.wantsResponse) this.#responseObject = goJson(status);
  }

  /** The response code. */
  responded(code: number): void {
    this.#code = code;
  }

  /** Writes the event of a stage unless the policy leaves it out; false where it was lost. */
  reached(stage: AuditStage): boolean | Promise<boolean> {
    if (this.#rule.omitStages.includes(stage)) return true;
    const kept = this.#sink.write(this.#event(stage), this.#previous);
    if (!(kept instanceof Promise)) return kept;
    this.#previous = kept.then((isKept) => {
      this.#hasLostEvent ||= !isKept;
      return isKept;
    });
    return this.#previous;
  }

  #jsonOf(object: object): string {
    return goJson(this.#rule.omitManagedFields ? withoutManagedFields(object as JsonObject) : object);
  }

  #event(stage: AuditStage): AuditEvent {
    const { auditId, attributes, receivedAtMs } = this.#request;
    const now = this.#clock.wallMs();
    if (stage === "ResponseComplete" && now - receivedAtMs > SLOW_MS) {
      this.annotate("apiserver.latency.k8s.io/total", `${now - receivedAtMs}ms`);
    }
    this.#head ??=
      `{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"${this.#rule.level}",` +
      `"auditID":${quoted(auditId)},"stage":"`;
    this.#asked ??= this.#whoAsked();
    this.#objectRef ??= attributes.isResource ? objectRef(attributes, this.#object) : "";
    this.#received ??= `,"requestReceivedTimestamp":"${formatMicroTime(receivedAtMs)}","stageTimestamp":"`;
    let text = `${this.#head}${stage}"${this.#asked}${this.#objectRef}`;
    if (stage !== "RequestReceived") text += responseStatus(this.#status, this.#code);
    if (this.#requestObject !== undefined) text += `,"requestObject":${this.#requestObject}`;
    const end = this.#annotations === "" ? '"}' : `","annotations":{${this.#annotations}}}`;
    const tail = this.#received + formatMicroTime(now) + end;
    const body = this.#responseObject;
    if (body === undefined) return text + tail;
    if (typeof body === "string") return `${text},"responseObject":${body}${tail}`;
    return { head: `${text},"responseObject":${body.head}`, chunks: body.chunks, tail: LIST_END + tail };
  }

  #whoAsked(): string {
    const { requestURI, attributes, user, sourceIPs, userAgent } = this.#request;
    let text = `,"requestURI":${quoted(requestURI)},"verb":${quotedWord(attributes.verb)}`;
    text += `,"user":${user === undefined ? "{}" : userText(user)}`;
    if (this.#impersonated) text += `,"impersonatedUser":${userText(this.#impersonated)}`;
    if (this.#constraint !== "") {
      text += `,"authenticationMetadata":{"impersonationConstraint":${quoted(this.#constraint)}}`;
    }
    if (sourceIPs.length === 1) text += `,"sourceIPs":[${quotedWord(sourceIPs[0]!)}]`;
    else if (sourceIPs.length > 1) text += `,"sourceIPs":${objectJson(sourceIPs)}`;
    const isLong = userAgent.length > USER_AGENT_LENGTH_MAX;
    const agent = isLong ? `${userAgent.slice(0, USER_AGENT_LENGTH_MAX)}...TRUNCATED` : userAgent;
    return agent === "" ? text : `${text},"userAgent":${quotedWord(agent)}`;
  }
}

/** The part of a Status that an event records, without kind and apiVersion. */
function responseStatus(status: Status | undefined, code: number | undefined): string {
  let text = ',"responseStatus":{"metadata":{}';
  if (status?.status) text += `,"status":${quotedWord(status.status)}`;
  if (status?.message) text += `,"message":${quoted(status.message)}`;
  if (status?.reason) text += `,"reason":${quotedWord(status.reason)}`;
  if (status?.details) text += `,"details":${objectJson(status.details)}`;
  return code === undefined ? `${text}}` : `${text},"code":${code}}`;
}

function objectRef(wanted: AccessAttributes, object: NamedObject): string {
  const namespace = wanted.namespace || object.namespace;
  const name = wanted.name || object.name;
  let text = `,"objectRef":{"resource":${quoted(wanted.resource)}`;
  if (namespace) text += `,"namespace":${quoted(namespace)}`;
  if (name) text += `,"name":${quoted(name)}`;
  if (object.uid) text += `,"uid":${quoted(object.uid)}`;
  if (wanted.group) text += `,"apiGroup":${quoted(wanted.group)}`;
  if (wanted.version) text += `,"apiVersion":${quoted(wanted.version)}`;
  if (object.resourceVersion) text += `,"resourceVersion":${quoted(object.resourceVersion)}`;
  if (wanted.subresource) text += `,"subresource":${quoted(wanted.subresource)}`;
  return `${text}}`;
}

/** Users are the same object in all requests of a connection. */
const userTexts = new WeakMap<UserInfo, string>();

function userText(user: UserInfo): string {
  let text = userTexts.get(user);
  if (text === undefined) {
    text = objectJson(userInfoJson(user));
    userTexts.set(user, text);
  }
  return text;
}

function isTable({ kind, apiVersion }: KubernetesObject): boolean {
  return kind === "Table" && String(apiVersion).startsWith("meta.k8s.io/");
}

/** Of an object, a Table, or a row, which has no metadata of its own. */
function withoutManagedFields(object: JsonObject): JsonObject {
  if (!isObject(object.metadata)) {
    return isObject(object.object) ? { ...object, object: withoutManagedFields(object.object) } : object;
  }
  if (isTable(object as KubernetesObject) && Array.isArray(object.rows)) {
    return { ...object, rows: (object.rows as JsonObject[]).map(withoutManagedFields) };
  }
  const { managedFields, ...metadata } = object.metadata;
  return { ...object, metadata };
}
