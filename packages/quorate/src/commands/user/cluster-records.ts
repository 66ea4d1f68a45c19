/** Reads and changes the cluster's records of issued and revoked certificates through the API. */
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import {
  CERTIFICATE_RECORDS,
  type CertificateRecord,
  readCertificateRecords,
} from "@quorate/auth/certificate-records";
import { CodedError, hasCode } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { fieldOf, type JsonObject, objectIn, objectJson, stringIn } from "@quorate/object";
import { listPages } from "../list-pages.ts";
import { certificatesIn, recordOf } from "./certificate-files.ts";

type RecordList = "issued" | "revoked";

const CONFIG_MAPS = `/api/v1/namespaces/${CERTIFICATE_RECORDS.namespace}/configmaps`;
const CSRS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
/** Bound: attempts at a write that conflicts with another administrator's. */
const ATTEMPTS_MAX = 10;

/** A ConfigMap of kube-system; undefined if there is none. */
async function findSystemConfigMap(client: ApiClient, name: string): Promise<JsonObject | undefined> {
  try {
    return await client.get(`${CONFIG_MAPS}/${name}`);
  } catch (error) {
    if (hasCode(error, "API_REFUSED") && error.details?.["status"] === 404) return undefined;
    throw error;
  }
}

/** One of the two lists. */
export async function readRecords(client: ApiClient, list: RecordList): Promise<CertificateRecord[]> {
  return readCertificateRecords(await findSystemConfigMap(client, CERTIFICATE_RECORDS[list]));
}

/** Replaces a list atomically, dropping expired certificates. Resolves with its new resourceVersion. */
export async function changeRecords(
  client: ApiClient,
  list: RecordList,
  change: (records: CertificateRecord[]) => CertificateRecord[],
): Promise<number> {
  const name = CERTIFICATE_RECORDS[list];
  for (let attempt = 1; ; attempt++) {
    const current = await findSystemConfigMap(client, name);
    const lines = change(readCertificateRecords(current))
      .filter((record) => !isExpired(record))
      .map((record) => JSON.stringify(record));
    const data = { [CERTIFICATE_RECORDS.key]: `[\n${lines.join(",\n")}\n]\n` };
    const { status, body } = await client.request({
      method: current ? "PUT" : "POST",
      path: current ? `${CONFIG_MAPS}/${name}` : CONFIG_MAPS,
      body: objectJson({ apiVersion: "v1", kind: "ConfigMap", metadata: { name }, ...current, data }),
    });
    if (status < 300) return Number(stringIn(fieldOf(body, "metadata"), "resourceVersion"));
    if (status !== 409 || attempt === ATTEMPTS_MAX) {
      throw new CodedError("API_REFUSED", stringIn(body, "message"));
    }
  }
}

/** False for a revocation of all of a user's certificates. */
export function isExpired({ notAfter }: CertificateRecord): boolean {
  return notAfter !== undefined && Date.parse(notAfter) < Date.now();
}

function offlineFolder(kubeconfig: string): string {
  return join(dirname(kubeconfig), "issued-certificates");
}

/** Keeps a certificate beside the administrator's kubeconfig, if the cluster can't record it. */
export async function recordOffline(kubeconfig: string, serial: string, pem: string): Promise<void> {
  await mkdir(offlineFolder(kubeconfig), { recursive: true });
  await writeFile(join(offlineFolder(kubeconfig), `${serial}.crt`), pem);
}

/** The client certificates that `user add` issued, and those in CertificateSigningRequests. */
export async function issuedCertificates(
  client: ApiClient,
  kubeconfig: string,
): Promise<CertificateRecord[]> {
  const records = await readRecords(client, "issued");
  const folder = offlineFolder(kubeconfig);
  const files = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const pems = await Promise.all(files.map((file) => readFile(join(folder, file), "utf8")));
  for await (const { spec, status } of listPages(client, CSRS)) {
    if (!stringIn(spec, "signerName").startsWith("kubernetes.io/kube-apiserver-client")) continue;
    pems.push(Buffer.from(stringIn(status, "certificate"), "base64").toString());
  }
  return [...records, ...pems.flatMap((pem) => certificatesIn(pem).slice(0, 1).map(recordOf))];
}

/** The CA bundle that verifies clients, as the API servers publish it; "" if they don't. */
export async function clientCaOf(client: ApiClient): Promise<string> {
  const published = await findSystemConfigMap(client, "extension-apiserver-authentication");
  return stringIn(objectIn(published, "data"), "client-ca-file");
}
