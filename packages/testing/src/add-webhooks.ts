/**
 * Registers local admission webhooks: functions get a server, a certificate and a webhook configuration; in a
 * project's own configurations, services are replaced by a loopback port.
 */
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { CodedError } from "@quorate/base";
import { objectIn, objectJson, objectsIn, parseJson, stringIn } from "@quorate/object";
import type { Warn } from "./check-fields.ts";
import { parseResourceName } from "./fault-order.ts";
import { type Manifest, readManifests } from "./manifests.ts";
import { type ControlPlane, WEBHOOK_PORT, type Webhooks } from "./plane.ts";
import { ApiError, type PlainObject } from "./plane-client.ts";
import { responseOf, type TestWebhook, type WebhookPhase, type WebhookRequest } from "./test-webhook.ts";

interface WebhookPlace {
  /** Where the services of manifests listen. */
  readonly port: number | undefined;
  readonly atStop: (end: () => unknown) => void;
  readonly warn: Warn;
  /** The Kubernetes release that charts are rendered for. */
  readonly release: string;
  /** Warns of mistakes in a webhook that is otherwise valid. */
  readonly check: (hook: TestWebhook) => void;
}

const KINDS = { mutate: "MutatingWebhookConfiguration", validate: "ValidatingWebhookConfiguration" };
const PHASES: readonly WebhookPhase[] = ["mutate", "validate"];

/** Resolves once they apply to the next request. Rejects with BAD_WEBHOOK or BAD_MANIFEST. */
export async function addWebhooks(plane: ControlPlane, given: Webhooks, place: WebhookPlace): Promise<void> {
  const { client, authority } = plane;
  const { port = WEBHOOK_PORT } = place;
  const caBundle = Buffer.from(authority).toString("base64");
  const led = (hook: unknown) => {
    const config = objectIn(hook, "clientConfig");
    const service = objectIn(config, "service");
    if (stringIn(service, "name") === "") return { caBundle, ...config };
    return { caBundle, url: `https://127.0.0.1:${port}${stringIn(service, "path")}` };
  };
  for (const one of [given].flat()) {
    const isManifest = typeof one === "string" || one instanceof URL || "kind" in one || "chart" in one;
    const objects = isManifest
      ? await readManifests(one as Manifest, place.warn, place.release)
      : await serve(plane, one as TestWebhook, place);
    const configurations = objects.filter(({ kind }) => Object.values(KINDS).includes(kind));
    if (configurations.length === 0)
      fail(`${typeof one === "string" ? one : "an object"} has no ${KINDS.mutate} or ${KINDS.validate}`);
    for (const configuration of configurations) {
      const webhooks = objectsIn(configuration, "webhooks").map((hook) => ({
        ...hook,
        clientConfig: led(hook),
      }));
      const metadata = { ...configuration.metadata, resourceVersion: undefined };
      // The same install.yaml or chart may be among the `objects`.
      await client.create({ ...configuration, metadata, webhooks }).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.reason === "AlreadyExists")) throw error;
        return client.patch(configuration, { webhooks });
      });
    }
    if (isManifest) await leadConversions(plane, led);
  }
  await plane.settled();
}

function fail(what: string): never {
  throw new CodedError("BAD_WEBHOOK", `webhooks: ${what}`);
}

async function leadConversions({ client }: ControlPlane, led: (hook: unknown) => object): Promise<void> {
  for (const crd of await client.list("apiextensions.k8s.io/v1", "CustomResourceDefinition")) {
    const conversion = objectIn(crd["spec"], "conversion");
    if (stringIn(conversion, "strategy") !== "Webhook") continue;
    const clientConfig = { service: null, ...led(objectIn(conversion, "webhook")) };
    const change = { spec: { conversion: { webhook: { clientConfig } } } };
    await client.patch({ ...crd, name: crd.metadata.name ?? "" }, change);
  }
}

/** Starts the server of the functions, and returns their configurations. */
async function serve(
  plane: ControlPlane,
  hook: TestWebhook,
  { atStop, check, warn }: WebhookPlace,
): Promise<PlainObject[]> {
  const { resources, operations = ["CREATE", "UPDATE"], name = "webhook.quorate.test", failurePolicy } = hook;
  const phases = PHASES.filter((phase) => typeof hook[phase] === "function");
  if (phases.length === 0) fail("each needs a function mutate or validate, or is a manifest");
  if (!Array.isArray(resources) || resources.length === 0)
    fail('resources must be a list, as ["widgets.example.com"]');
  const rules = resources.map((text) => ({ operations, ...ruleOf(text) }));
  for (const rule of rules) await requireGroup(plane, rule);
  check(hook);
  const { certificate: cert, key } = await plane.issueServer();
  const server = createServer({ cert, key }, async (incoming, outgoing) => {
    try {
      const { request, ...review } = parseJson(await text(incoming)) as unknown as {
        request: WebhookRequest;
      };
      const response = await responseOf(
        hook,
        incoming.url?.startsWith("/mutate") ? "mutate" : "validate",
        request,
        warn,
      );
      outgoing.setHeader("content-type", "application/json").end(objectJson({ ...review, response }));
    } catch {
      outgoing.writeHead(400).end();
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  atStop(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const shared = { name, failurePolicy, rules, sideEffects: "None", admissionReviewVersions: ["v1"] };
  return phases.map((phase) => ({
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: KINDS[phase],
    // Configurations are called in name order.
    metadata: { generateName: `test-${String(plane.revision).padStart(9, "0")}-` },
    webhooks: [{ ...shared, clientConfig: { url: `https://127.0.0.1:${port}/${phase}` } }],
  }));
}

function ruleOf(text: string) {
  const { plural, group, subresource } = parseResourceName(text);
  return {
    apiGroups: [group],
    apiVersions: ["*"],
    resources: [subresource ? `${plural}/${subresource}` : plural],
  };
}

/** A forgotten group would leave a webhook that is never called, and a test that passes. */
async function requireGroup({ client }: ControlPlane, rule: ReturnType<typeof ruleOf>): Promise<void> {
  const [resource = ""] = rule.resources;
  if (rule.apiGroups[0] !== "" || resource.includes("*")) return;
  const core = objectsIn(await client.request("GET", "/api/v1"), "resources");
  if (core.some(({ name }) => name === resource)) return;
  fail(`the core group has no ${resource}: name the plural with its group, as deployments.apps`);
}
