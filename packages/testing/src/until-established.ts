/** Waits until a CRD is established. */
import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@quorate/base";
import { ApiError, type ObjectReference, type PlainObject, type PlaneClient } from "./plane-client.ts";

interface Crd extends PlainObject {
  readonly spec: {
    readonly group: string;
    readonly names: { readonly kind: string };
    readonly versions: readonly { readonly name: string; readonly served: boolean }[];
  };
  readonly status?: {
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly message: string;
    }[];
  };
}

const LIMIT_MS = 10_000;
const POLL_MS = 5;

/** Rejects with NOT_ESTABLISHED and the reason if its names conflict, or on timeout. */
export async function untilEstablished(client: PlaneClient, of: ObjectReference): Promise<void> {
  const end = performance.now() + LIMIT_MS;
  for (;;) {
    const { spec, status } = await client.get<Crd>(of);
    const condition = (type: string) => status?.conditions?.find((one) => one.type === type);
    const names = condition("NamesAccepted");
    if (names?.status === "False") throw new CodedError("NOT_ESTABLISHED", `${of.name}: ${names.message}`);
    const served = spec.versions.filter((version) => version.served);
    if (condition("Established")?.status === "True" && (await areServed(client, spec, served))) return;
    if (performance.now() > end) {
      throw new CodedError("NOT_ESTABLISHED", `${of.name} is not served after ${LIMIT_MS} ms`);
    }
    await pause(POLL_MS);
  }
}

async function areServed(
  client: PlaneClient,
  { group, names }: Crd["spec"],
  versions: readonly { readonly name: string }[],
): Promise<boolean> {
  try {
    for (const { name } of versions)
      await client.list(`${group}/${name}`, names.kind, { fieldSelector: "metadata.name=-" });
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.code === 404) return false;
    throw error;
  }
}
