/** A request for a served resource, as a verb handler receives it. */
import type { UserInfo } from "@quorate/auth";
import { formatTime, type GroupVersionKind, type ResourceRef, writeTimedOut } from "@quorate/object";
import type { ResourceStore, WriteContext } from "@quorate/registry";
import {
  ConvertingTracking,
  type FieldTracking,
  fieldTracking,
  type ResourceTable,
  type SubresourceName,
  type SubresourceTable,
} from "@quorate/schema";
import type { Api } from "./api.ts";
import type { Exchange } from "./exchange.ts";
import type { RequestInfo } from "./request/request-info.ts";
import type { RequestQuery } from "./request/request-query.ts";
import { userAgentName } from "./request/user-agent-name.ts";
import type { WriteOptions } from "./request/write-options.ts";
import { CONTENT_TYPES } from "./response/media-type.ts";
import type { ResourceCodec } from "./response/resource-codec.ts";
import { STAGE } from "./timing/stage-times.ts";

/** Bound: the timeout of a write, whatever its client requested; deletecollection has none. */
const WRITE_MS_MAX = 34_000;

/** What a verb works on: the request, the resource and subresource it names, the user. */
export class ResourceRequest {
  readonly api: Api;
  readonly exchange: Exchange;
  readonly info: RequestInfo;
  readonly query: RequestQuery;
  readonly user: UserInfo;
  readonly resource: ResourceTable;
  readonly subresource: SubresourceTable | undefined;
  /** "" for a cluster-scoped resource. */
  readonly namespace: string;

  constructor(
    api: Api,
    exchange: Exchange,
    resource: ResourceTable,
    subresource: SubresourceTable | undefined,
  ) {
    this.api = api;
    this.exchange = exchange;
    this.info = exchange.info;
    this.query = exchange.query;
    this.user = exchange.user!;
    this.resource = resource;
    this.subresource = subresource;
    this.namespace = resource.namespaced ? exchange.info.namespace : "";
  }

  get name(): string {
    return this.info.name;
  }

  /** The kind of the resource's objects in the version of the request. */
  get kind(): GroupVersionKind {
    return this.resource;
  }

  /** For messages: the plural and the group. */
  get ref(): ResourceRef {
    return this.resource;
  }

  get codec(): ResourceCodec {
    return this.api.representation.codecOf(this.resource);
  }

  /** Enters the timing stage `store` and returns the resource's store, for the call that follows. */
  enterStore(): ResourceStore {
    this.exchange.timing.enter(STAGE.store);
    return this.api.stores.storeOf(this.resource);
  }

  /** The field tracker of the request's writes; asynchronous if a conversion webhook is involved. */
  get fields(): FieldTracking | ConvertingTracking {
    const { api, resource } = this;
    const subresource = this.subresource?.name ?? "";
    const tracking = fieldTracking(api.schema, resource, subresource);
    const convert = resource.customKind && api.stores.storeOf(resource).convert;
    return convert ? new ConvertingTracking(tracking, subresource, convert) : tracking;
  }

  /** The field manager: the one that the client names, or else its user agent. */
  managerOf(options: WriteOptions): string {
    return options.fieldManager || userAgentName(this.exchange.headers["user-agent"]);
  }

  /** The store's context of a write; `admit` is the admission that the store must run. */
  writeContext(subresource: SubresourceName, dryRun: boolean, admit?: WriteContext["admit"]): WriteContext {
    const { exchange } = this;
    return {
      namespace: this.namespace,
      subresource,
      now: formatTime(this.api.clock.wallMs()),
      userName: this.user.name,
      userGroups: this.user.groups,
      userUid: this.user.uid,
      userExtra: this.user.extra,
      dryRun,
      admit,
      asProtobuf: exchange.headers.accept?.startsWith(CONTENT_TYPES.protobuf) === true,
      pacer: exchange.pacer,
      warn: (text) => exchange.warn(text),
      committed: (took) => exchange.timing.committed(took),
      requireTime: () => {
        if (this.timeLeftMs <= 0) throw writeTimedOut();
      },
    };
  }

  /** The time that a write has left; 0 once the client no longer waits. */
  get timeLeftMs(): number {
    const { exchange } = this;
    if (exchange.hasResponded || exchange.isClosed) return 0;
    const endsAt =
      this.info.verb === "deletecollection"
        ? exchange.deadlineAt
        : Math.min(exchange.deadlineAt, exchange.timing.startedAt + WRITE_MS_MAX);
    return Math.max(0, endsAt - this.api.clock.now());
  }
}
