/**
 * What the experiment on custom resources runs: the same requests to a custom resource and to ConfigMaps of
 * as many bytes, and definitions by the hundred.
 */
import type { ApiRequest } from "../client/api-client.ts";
import {
  type ApiContext,
  type ApiWorkload,
  inParallel,
  measured,
  type Recorder,
  warmUpCount,
} from "../workload.ts";
import { configMapBody, configMapPath } from "./config-map.ts";
import { customBody, customPath, define, definitionBody, untilServed } from "./custom-resource.ts";
import { runFanOut } from "./fan-out.ts";
import { openWatch } from "./watches.ts";

/** What a workload's requests are about. */
interface Subject {
  path(context: ApiContext, name?: string): string;
  body(name: string, index: number): string;
  prepare(context: ApiContext): Promise<void>;
  /** Its objects have no managed fields, and so get none. */
  readonly isUntracked?: boolean;
}

const PLURAL = "gadgets";
const MERGE_PATCH = "application/merge-patch+json";
const WATCHERS = 20;
const FILL_CONCURRENCY = 16;
/** Metadata and braces of a ConfigMap beside its payload. */
const CONFIG_MAP_BYTES = 130;

const customs: Subject = {
  path: (context, name) => customPath(PLURAL, context.namespace, name),
  body: (name, index) => customBody(PLURAL, name, index),
  prepare: async ({ api }) => {
    await define(api, PLURAL);
    await untilServed(api, PLURAL);
  },
};

const configMaps: Subject = {
  path: (context, name) => configMapPath(context.namespace, name),
  body: (name, index) =>
    configMapBody(name, index, customBody(PLURAL, name, index).length - CONFIG_MAP_BYTES),
  prepare: async () => undefined,
};

type Requests = (context: ApiContext, subject: Subject, index: number, objects: number) => ApiRequest;

/** By verb. */
const REQUESTS: Readonly<Record<string, Requests>> = {
  create: (context, subject, index) => ({
    method: "POST",
    path: subject.path(context),
    body: subject.body(`new-${index}`, index),
  }),
  patch: (context, subject, index, objects) => ({
    method: "PATCH",
    path: subject.path(context, `old-${index % objects}`),
    body: subject.body(`old-${index % objects}`, index + 1_000_000),
    contentType: MERGE_PATCH,
  }),
  get: (context, subject, index, objects) => ({
    method: "GET",
    path: subject.path(context, `old-${index % objects}`),
  }),
  list: (context, subject) => ({ method: "GET", path: subject.path(context) }),
};

/** Each names the version that the object's last answer had. */
async function runUpdates(context: ApiContext, recorder: Recorder, subject: Subject): Promise<void> {
  const { api, parameters } = context;
  const { items } = JSON.parse((await api.expect({ method: "GET", path: subject.path(context) })).body);
  await measured(parameters["operations"] ?? 1, context, recorder, async (index) => {
    const { name, resourceVersion } = items.shift().metadata;
    const body = subject
      .body(name, index + 1_000_000)
      .replace('"metadata":{', `$&"resourceVersion":"${resourceVersion}",`);
    const answer = await api.expect({ method: "PUT", path: subject.path(context, name), body });
    items.push(JSON.parse(answer.body));
    return answer;
  });
}

function runWatches(context: ApiContext, recorder: Recorder, subject: Subject): Promise<void> {
  const { api, parameters } = context;
  const path = subject.path(context);
  const watched = `${path}?watch=1&labelSelector=sentAt`;
  const fanOut = { watchers: WATCHERS, events: parameters["operations"] ?? 1 };
  return runFanOut(context, recorder, fanOut, {
    open: (slot, event) => openWatch(api, slot, watched, event, (bytes) => recorder.received(bytes)),
    write: async (index, sentAt) => {
      const body = subject.body(`new-${index}`, index).replace('"labels":{', `$&"sentAt":"${sentAt}",`);
      await api.expect({ method: "POST", path, body });
    },
  });
}

/** Verbs that are more than a request by its number. */
const RUNS: Readonly<Record<string, typeof runUpdates>> = { update: runUpdates, watch: runWatches };

function workload(verb: string, name: string, subject: Subject): ApiWorkload {
  const objectsOf = ({ parameters }: ApiContext) => parameters["objects"] ?? 1;
  return {
    name: `${verb}-${name}`,
    title: `${verb} of ${name}`,
    unit: "request",
    surfaces: ["api"],
    concurrency: 16,
    members: [1],
    clientsMax: 1,
    prepare: async (context) => {
      await subject.prepare(context);
      await inParallel(objectsOf(context), FILL_CONCURRENCY, async (index) => {
        const body = subject.body(`old-${index}`, index);
        await context.api.expect({ method: "POST", path: subject.path(context), body });
        if (!subject.isUntracked) return;
        const path = subject.path(context, `old-${index}`);
        const reset = '{"metadata":{"managedFields":[{}]}}';
        await context.api.expect({ method: "PATCH", path, body: reset, contentType: MERGE_PATCH });
      });
    },
    run: (context, recorder) =>
      RUNS[verb]?.(context, recorder, subject) ??
      measured(context.parameters["operations"] ?? 1, context, recorder, (index) =>
        context.api.send(REQUESTS[verb]!(context, subject, index, objectsOf(context))),
      ),
  };
}

const definitions: ApiWorkload = {
  name: "definitions",
  title: "definitions of custom resources, until the last one is served",
  unit: "request",
  surfaces: ["api"],
  concurrency: 8,
  members: [1],
  clientsMax: 1,
  run: async (context, recorder) => {
    const count = context.parameters["operations"] ?? 1;
    const warmUps = warmUpCount(count);
    await measured(count, context, recorder, (index) =>
      context.api.send({
        method: "POST",
        path: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
        body: definitionBody(`kind${index}`),
      }),
    );
    await untilServed(context.api, `kind${count + warmUps - 1}`);
  },
};

/** The verbs that are compared. */
export const COMPARED_VERBS: readonly string[] = Object.keys({ ...REQUESTS, ...RUNS });

/** Not run by themselves. */
export const customWorkloads: readonly ApiWorkload[] = [
  ...COMPARED_VERBS.flatMap((verb) => [
    workload(verb, "custom", customs),
    workload(verb, "config", configMaps),
  ]),
  workload("update", "untracked", { ...configMaps, isUntracked: true }),
  definitions,
];
