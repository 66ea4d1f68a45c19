/**
 * The notation of cases: a valid base object, and one call for each request about it. Writes are dry runs on
 * a freshly stored base, so cases are independent; after `live()` they are real and build on each other.
 */
import { type Changes, changed } from "./changes.ts";
import { type Fields, isFields, stringifyExact } from "./exact-json.ts";
import type { RequestOptions, Step } from "./step.ts";

/** The options of a case. */
export interface CaseOptions extends RequestOptions {
  /** Changes to the base before it is stored. */
  readonly from?: Changes;
  /** Changes that are then written through `/status`; `at()` does not apply to their paths. */
  readonly fromStatus?: Changes;
  /** The subresource that the request goes to. */
  readonly sub?: string;
  /** Of a patch or an apply. */
  readonly manager?: string;
  readonly force?: boolean;
}

/** What a subject needs from the script that it writes to; `script.ts` documents it. */
interface Script {
  readonly steps: Step[];
  collectionOf(object: Fields): string;
  pathOf(object: Fields): string;
  store(body: Fields, status: Changes | undefined): void;
  written(path: string): void;
  remove(path: string): void;
}

interface SubjectState {
  readonly base: Fields;
  readonly prefix?: string;
  readonly options?: CaseOptions;
  readonly isLive?: boolean;
}

const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";

function titleOf(value: unknown): string {
  const entries =
    isFields(value) && Object.entries(value).map(([key, one]) => [key, one === undefined ? "removed" : one]);
  const text = stringifyExact(entries ? Object.fromEntries(entries) : value) ?? "removed";
  return text.replace(/a{20,}/g, (run) => `a*${run.length}`).slice(0, 200);
}

/** An object under test. Immutable: `with`, `at`, `using` and `live` return another. */
export class Subject {
  readonly #script: Script;
  readonly #state: SubjectState;

  constructor(script: Script, state: SubjectState) {
    this.#script = script;
    this.#state = state;
  }

  get base(): Fields {
    return this.#state.base;
  }

  /** The URL path of the object. */
  get path(): string {
    return this.#script.pathOf(this.base);
  }

  /** With a changed base. */
  with(changes: Changes): Subject {
    return this.#derive({ base: changed(this.base, this.#absolute(changes)) });
  }

  /** Paths are relative to `path`; `""` is that value itself, and a leading `/` starts from the root. */
  at(path: string): Subject {
    return this.#derive({ prefix: this.#pathOf(path) });
  }

  /** With options for all its cases. */
  using(options: CaseOptions): Subject {
    return this.#derive({ options: this.#merge(options) });
  }

  /** Stores the base now. The requests of the result are real writes, each on what the last one left. */
  live(options: CaseOptions = {}): Subject {
    const base = changed(this.base, this.#merge(options).from);
    this.#script.store(base, this.#merge(options).fromStatus);
    this.#script.written(this.#script.pathOf(base));
    return this.#derive({ base, isLive: true, options: { ...this.#state.options, from: undefined } });
  }

  /** Real writes as with `live()`, starting without a stored object. */
  absent(): Subject {
    this.remove();
    return this.#derive({ isLive: true });
  }

  /** Removes the stored object, whatever its finalizers. */
  remove(): void {
    this.#script.remove(this.path);
  }

  /** POST of the changed base. */
  create(title: string, changes: Changes = {}, options: CaseOptions = {}): void {
    const body = changed(this.base, this.#absolute(changes));
    const { isLive } = this.#state;
    if (!isLive) this.remove();
    const path = this.#script.collectionOf(this.base);
    this.#push({ title: `create: ${title || titleOf(changes)}`, method: "POST", path, body }, options);
    if (isLive) this.#script.written(this.#script.pathOf(body));
  }

  /** One create for each value of a field. */
  each(path: string, values: readonly unknown[], options: CaseOptions = {}): void {
    for (const value of values) this.create(`${path} = ${titleOf(value)}`, { [path]: value }, options);
  }

  /** PUT of the stored object, defaults included, with the changes. */
  update(title: string, changes: Changes = {}, options: CaseOptions = {}): void {
    const step = { method: "PUT", changes: this.#absolute(changes) };
    this.#onStored("update", title || titleOf(changes), step, options);
  }

  /** An update of `/status`. */
  status(title: string, changes: Changes, options: CaseOptions = {}): void {
    this.update(title, changes, { sub: "status", ...options });
  }

  /** PUT of another body: a Scale, or an object without the server's defaults. */
  put(title: string, body: unknown, options: CaseOptions = {}): void {
    this.#onStored("put", title, { method: "PUT", body }, options);
  }

  /** POST to a subresource, such as `eviction`, `binding` or `token`. */
  post(title: string, sub: string, body: unknown, options: CaseOptions = {}): void {
    this.#onStored("post", title, { method: "POST", body }, { sub, ...options });
  }

  /** A strategic merge patch. */
  patch(title: string, body: unknown, options: CaseOptions = {}): void {
    this.#patch("strategic-merge-patch+json", title, body, options);
  }

  /** A JSON merge patch. */
  merge(title: string, body: unknown, options: CaseOptions = {}): void {
    this.#patch("merge-patch+json", title, body, options);
  }

  /** A JSON patch. */
  jsonPatch(title: string, body: unknown, options: CaseOptions = {}): void {
    this.#patch("json-patch+json", title, body, options);
  }

  /** Server-side apply of the changes alone, with the base's kind and name. `{ "": x.base }` applies all. */
  apply(title: string, changes: Changes, options: CaseOptions = {}): void {
    const { apiVersion, kind, metadata } = this.base;
    const empty = { apiVersion, kind, metadata: { name: (metadata as Fields).name } };
    const { manager = "applier" } = this.#merge(options);
    this.#patch("apply-patch+yaml", title || titleOf(changes), changed(empty, this.#absolute(changes)), {
      ...options,
      manager,
    });
  }

  /** A real DELETE with these DeleteOptions, then a GET of what is left. */
  delete(title: string, body?: unknown, options: CaseOptions = {}): void {
    const path = this.#onStored("delete", title, { method: "DELETE", body }, options);
    this.#script.written(path);
    const { without, only } = this.#merge(options);
    this.#script.steps.push({ title: `after delete: ${title}`, method: "GET", path, without, only });
  }

  /** GET of the stored object. */
  get(title: string, options: CaseOptions = {}): void {
    this.#onStored("get", title, { method: "GET" }, options);
  }

  /** GET as a Table, of the base stored with these changes. */
  table(title: string, from: Changes = {}, options: CaseOptions = {}): void {
    const table = { from, accept: TABLE, query: "includeObject=None", ...options };
    this.#onStored("table", title, { method: "GET" }, table);
  }

  /** Lists the collection with a query such as `fieldSelector=spec.nodeName=a`; compares the names. */
  list(query: string, options: CaseOptions = {}): void {
    const step = { method: "GET", path: this.#script.collectionOf(this.base) };
    this.#onStored("list", query, step, { query, only: ["items[*].metadata.name"], ...options });
  }

  #patch(type: string, title: string, body: unknown, options: CaseOptions): void {
    const step = { method: "PATCH", body, contentType: `application/${type}` };
    this.#onStored(type.split("+")[0]!, title || titleOf(body), step, options);
  }

  #onStored(verb: string, title: string, step: Partial<Step> & { method: string }, own: CaseOptions): string {
    const { from, fromStatus, sub } = this.#merge(own);
    const stored = this.#state.isLive ? this.base : changed(this.base, from);
    const object = this.#script.pathOf(stored);
    if (this.#state.isLive) this.#script.written(object);
    else this.#script.store(stored, fromStatus);
    const path = sub ? `${object}/${sub}` : object;
    this.#push({ title: `${verb}${sub ? ` /${sub}` : ""}: ${title}`, path, object, ...step }, own);
    return object;
  }

  #push(step: Step, own: CaseOptions): void {
    const { from: _from, fromStatus: _status, sub: _sub, manager, force, ...options } = this.#merge(own);
    const isDryRun = !this.#state.isLive && step.method !== "GET" && step.method !== "DELETE";
    const parts = [options.query, isDryRun && "dryRun=All", manager && `fieldManager=${manager}`];
    const query = [...parts, force && "force=true"].filter(Boolean).join("&");
    this.#script.steps.push({ ...step, ...options, query: query || undefined });
  }

  #merge(options: CaseOptions): CaseOptions {
    const shared = this.#state.options;
    return { ...shared, ...options, from: { ...shared?.from, ...this.#absolute(options.from ?? {}) } };
  }

  #derive(state: Partial<SubjectState>): Subject {
    return new Subject(this.#script, { ...this.#state, ...state });
  }

  #pathOf(path: string): string {
    return path.startsWith("/") ? path.slice(1) : [this.#state.prefix, path].filter(Boolean).join(".");
  }

  #absolute(changes: Changes): Changes {
    return Object.fromEntries(Object.entries(changes).map(([path, value]) => [this.#pathOf(path), value]));
  }
}
