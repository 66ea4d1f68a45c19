/**
 * Collects the steps of a case file. It tracks which objects the steps have stored, so that cases share a
 * stored object while they need the same one, and everything is removed at the end.
 */
import { builtinSchema } from "@quorate/kinds";
import { parseApiVersion } from "@quorate/schema";
import { type Changes, valueAt } from "./changes.ts";
import { type Fields, stringifyExact } from "./exact-json.ts";
import type { RequestOptions, Step } from "./step.ts";
import { Subject } from "./subject.ts";

/** All built-in versions, also those that are off by default. */
export const SCHEMA = builtinSchema({ isEnabled: () => true });

/** kube-apiserver recompiles admission policies once a second. */
const POLICY_PAUSE_MS = 1_300;
const INFORMER_PAUSE_MS = 100;

/** What a case file's function gets. */
export class Script {
  readonly steps: Step[] = [];
  /** The file's own namespace, which has the ServiceAccount `default`. */
  readonly namespace: string;
  /** By path: what is stored there; "" if later writes have changed it. */
  readonly #stored = new Map<string, string>();
  readonly #customKinds = new Map<string, { resource: string; namespaced: boolean }>();

  constructor(namespace: string) {
    this.namespace = namespace;
  }

  /** A valid object that cases change. Its name is `subject` unless it has one. */
  kind(base: Fields): Subject {
    return new Subject(this, {
      base: { ...base, metadata: { name: "subject", ...(base.metadata as Fields) } },
    });
  }

  /** Stores an object, and its `status` if it has one, until the end of the file. */
  given(object: Fields): Subject {
    const { status, ...rest } = object;
    const subject = this.kind(rest).live({ fromStatus: status === undefined ? undefined : { status } });
    if (object.kind === "CustomResourceDefinition") {
      const { group, names, scope } = object.spec as { group: string; names: Fields; scope: string };
      const resource = { resource: String(names.plural), namespaced: scope === "Namespaced" };
      this.#customKinds.set(`${group}/${names.kind}`, resource);
    }
    this.pause(this.#pauseFor(String(object.apiVersion)));
    return subject;
  }

  /** Any request. `{ns}` in the path is the file's namespace. */
  request(title: string, line: string, body?: unknown, options: RequestOptions = {}): void {
    const [method = "", path = ""] = line.replaceAll("{ns}", this.namespace).split(/ (.*)/);
    this.steps.push({ ...options, title, method, path, body });
  }

  /** Adds `name` to the titles of the steps that `write` adds. */
  section(name: string, write: () => void): void {
    const first = this.steps.length;
    write();
    for (const step of this.steps.splice(first))
      this.steps.push({ ...step, title: `${name}: ${step.title}` });
  }

  /** Gives kube-apiserver's informers time. A replay does not wait. */
  pause(pauseMs = INFORMER_PAUSE_MS): void {
    this.steps.push({ title: "pause", method: "PAUSE", path: "", quiet: true, pauseMs });
  }

  /** The path of an object's collection. */
  collectionOf(object: Fields): string {
    const { group, version } = parseApiVersion(String(object.apiVersion))!;
    const found =
      SCHEMA.findResourceOfKind(group, version, String(object.kind)) ??
      this.#customKinds.get(`${group}/${object.kind}`);
    if (!found) throw new Error(`${object.apiVersion} has no kind ${object.kind}; is its CRD given?`);
    const namespace = valueAt(object, "metadata.namespace") ?? this.namespace;
    const root = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
    return `${root}${found.namespaced ? `/namespaces/${namespace}` : ""}/${found.resource}`;
  }

  /** The path of an object. */
  pathOf(object: Fields): string {
    return `${this.collectionOf(object)}/${encodeURIComponent(String(valueAt(object, "metadata.name")))}`;
  }

  /** Makes sure that exactly this object is stored. */
  store(body: Fields, status: Changes | undefined): void {
    const object = this.pathOf(body);
    const state = stringifyExact([body, status && Object.entries(status)]);
    if (this.#stored.get(object) === state) return;
    this.remove(object);
    const setUp = { title: `set up ${body.kind}`, quiet: true, object };
    this.steps.push({ ...setUp, method: "POST", path: this.collectionOf(body), body });
    if (body.kind === "CustomResourceDefinition") {
      const until = { "status.conditions[Established].status": "True" };
      this.steps.push({ ...setUp, method: "GET", path: object, until });
    }
    if (status) this.steps.push({ ...setUp, method: "PUT", path: `${object}/status`, changes: status });
    this.#stored.set(object, state);
  }

  /** Notes that a step may have written the object at this path. */
  written(path: string): void {
    this.#stored.set(path, "");
  }

  /** Removes the object at this path, if a step may have stored it. */
  remove(path: string): void {
    if (!this.#stored.delete(path)) return;
    this.steps.push({ title: "clean up", method: "REMOVE", path, quiet: true });
  }

  /** Removes everything, the newest first. */
  end(): void {
    const paths = [...this.#stored.keys()].reverse();
    for (const path of paths) this.remove(path);
    this.pause(this.#pauseFor(paths.join()));
  }

  #pauseFor(text: string): number {
    return text.includes("admissionregistration.k8s.io") ? POLICY_PAUSE_MS : INFORMER_PAUSE_MS;
  }
}
