/**
 * The testing API: a whole control plane inside the calling process, in memory, on a free port, ready in a
 * fraction of a second and gone with the process. The same API server and controllers as in a member; only
 * the store is the in-memory twin of the replica.
 *
 *   const plane = await startControlPlane();
 *   await plane.client.create({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } });
 *   await plane.settled();
 *   await plane.reset();
 *   await plane.stop();
 */
import { SystemClock } from "@quorate/base";
import { LocalKv } from "@quorate/mvcc";
import { DEFAULT_SERVICE_RANGE, kubernetesServiceAddress } from "@quorate/registry/service-address";
import { readServedApi, type ServedApiFlags } from "@quorate/server/read-served-api";
import { checkOptions, warnerOf } from "./check-names.ts";
import { fillPlane } from "./fill-plane.ts";
import { openPlane } from "./open-plane.ts";
import type { ControlPlane, ControlPlaneOptions, Switches } from "./plane.ts";
import { issuePlaneKeys } from "./plane-keys.ts";

export type { ClientIdentity, ControlPlane, ControlPlaneOptions, PlaneUser } from "./plane.ts";

/** Resolves once it serves requests, has the initial objects, and its controllers are idle. */
export async function startControlPlane(given: ControlPlaneOptions = {}): Promise<ControlPlane> {
  checkOptions(given, warnerOf(given));
  const flags = given.flags?.length === 0 ? undefined : given.flags && (await parseFlags(given));
  const options = flags?.options ?? given;
  const { host = "127.0.0.1", serviceRanges = DEFAULT_SERVICE_RANGE, users = {} } = options;
  const identities = Object.entries(users).map(([user, { groups }]) => ({ user, groups }));
  const keys = await issuePlaneKeys([host, kubernetesServiceAddress(serviceRanges)], identities);
  const served = await (flags?.read(keys, servedFlagsOf(options)) ??
    readServedApi(servedFlagsOf(options), warnerOf(options)));
  const clock = new SystemClock();
  return openPlane({
    options: { ...options, host, serviceRanges },
    keys,
    kv: await LocalKv.open({ clock }),
    clock,
    served,
    fill: (plane, release) => fillPlane(plane, options, release),
  });
}

async function parseFlags(options: ControlPlaneOptions) {
  return (await import("./plane-flags.ts")).parsePlaneFlags(options);
}

function servedFlagsOf(options: ControlPlaneOptions): ServedApiFlags {
  return {
    kubernetesVersion: options.version,
    featureGates: pairsOf(options.featureGates),
    runtimeConfig: pairsOf(options.runtimeConfig),
  };
}

function pairsOf(given: Switches = []): string[] {
  const isText = typeof given === "string" || Array.isArray(given);
  const texts = isText
    ? [given].flat()
    : Object.entries(given).flatMap(([name, isOn]) => (isOn === undefined ? [] : `${name}=${isOn}`));
  return texts.flatMap((text) => String(text).split(",")).filter((text) => text.trim() !== "");
}
