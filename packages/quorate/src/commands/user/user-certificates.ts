/** What `quorate user` does with certificates: record, list, revoke, and lift a revocation. */
import { X509Certificate } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { CERTIFICATE_RECORDS, type CertificateRecord, revokes } from "@quorate/auth/certificate-records";
import { KUBELET_CLIENT } from "@quorate/auth/kubelet-client";
import { CodedError, messageOf } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { type FoundCluster, withClient } from "@quorate/client/find-cluster";
import { numberIn, objectIn } from "@quorate/object";
import { queryMembers } from "../query-members.ts";
import { certificatesIn, readCertificateFile, recordOf } from "./certificate-files.ts";
import {
  changeRecords,
  clientCaOf,
  isExpired,
  issuedCertificates,
  readRecords,
  recordOffline,
} from "./cluster-records.ts";

/** All certificates of a user, the one of that user with a serial number, or the one in a file. */
export interface Selection {
  readonly user?: string | undefined;
  readonly serial?: string | undefined;
  readonly file?: string | undefined;
  /** Overrides the checks that protect the members' certificates and those of other CAs. */
  readonly force?: boolean | undefined;
}

/** The identities that the cluster issues to itself, and what revoking one does. */
const GENERATED: ReadonlyMap<string, string> = new Map([
  [
    "quorate-admin",
    "the generated kubeconfig stops working until you delete pki/admin.crt and restart, which issues another",
  ],
  ["quorate-workloads", "the controllers of --nodes stop until the cluster is restarted"],
  [KUBELET_CLIENT.user, "kubelets, which verify it, don't know of revocations"],
]);
/** Bound: how long members may take to apply a change, in rounds of POLL_MS. */
const POLLS_MAX = 20;
const POLL_MS = 100;

function covers(revocation: CertificateRecord, { user, serial, notBefore = "" }: CertificateRecord): boolean {
  return revokes(revocation, { commonName: user, serial, notBeforeMs: Date.parse(notBefore) });
}

function ownCertificate(client: ApiClient): CertificateRecord[] {
  return certificatesIn(client.certificate).slice(0, 1).map(recordOf);
}

function isSame(one: CertificateRecord, other: CertificateRecord): boolean {
  return one.user === other.user && one.serial === other.serial;
}

/** The revocations, changed so that none covers the certificate. */
function exempt(revocations: CertificateRecord[], certificate: CertificateRecord): CertificateRecord[] {
  const { user, serial = "" } = certificate;
  return revocations
    .filter((one) => !isSame(one, certificate))
    .map((one) =>
      one.user === user && one.serial === undefined && !one.except?.includes(serial)
        ? { ...one, except: [...(one.except ?? []), serial] }
        : one,
    );
}

/** Records a new certificate. Resolves with a warning if the cluster could not. */
export async function recordIssued(cluster: FoundCluster, pem: string): Promise<string | undefined> {
  const record = recordOf(new X509Certificate(pem));
  try {
    await withClient(cluster, async (client) => {
      await changeRecords(client, "issued", (records) => [...records, record]);
      // It is backdated, so a recent revocation of all of the user's certificates would cover it.
      if (!(await readRecords(client, "revoked")).some((one) => covers(one, record))) return;
      await untilEnforced(cluster, await changeRecords(client, "revoked", (all) => exempt(all, record)));
    });
    return undefined;
  } catch (error) {
    await recordOffline(cluster.file, record.serial!, pem);
    return `Only "quorate user list" on this machine shows it: ${messageOf(error)}`;
  }
}

/** The known certificates that have not expired, and the revocations of all of a user's, by user. */
export async function listCertificates(
  client: ApiClient,
  cluster: FoundCluster,
): Promise<CertificateRecord[]> {
  const revocations = await readRecords(client, "revoked");
  const all = [
    ...revocations,
    ...ownCertificate(client),
    ...(await issuedCertificates(client, cluster.file)),
  ];
  const unique = new Map(all.map((record) => [`${record.serial}/${record.user}`, record]));
  return [...unique.values()]
    .filter((record) => !isExpired(record))
    .map((record) => ({
      ...record,
      revokedAt: record.revokedAt ?? revocations.find((one) => covers(one, record))?.revokedAt,
    }))
    .sort((a, b) => a.user.localeCompare(b.user) || (a.notBefore ?? "~").localeCompare(b.notBefore ?? "~"));
}

/** Resolves with the lines of a report, and whether every member is known to enforce the revocation. */
export async function revoke(
  client: ApiClient,
  cluster: FoundCluster,
  selection: Selection,
): Promise<{ readonly lines: string[]; readonly isEnforced: boolean }> {
  const known = await listCertificates(client, cluster);
  const chain = selection.file === undefined ? undefined : await readCertificateFile(selection.file);
  const selected = chain ? recordOf(chain[0]!) : findSelected(known, selection);
  const revocation = { ...selected, revokedAt: new Date().toISOString() };
  const { user, serial } = revocation;
  if (chain && !selection.force) await requireClientCa(client, chain);
  requireOtherCaller(client, revocation);
  const consequence = GENERATED.get(user);
  if (consequence && (serial === undefined || !selection.force)) {
    const fix = "to revoke one of its certificates nevertheless, give --force with --file or --serial";
    throw new CodedError("BAD_FLAGS", `${user} is the cluster's own identity, and ${consequence}: ${fix}`);
  }
  const revision = await changeRecords(client, "revoked", (all) => [
    ...all.filter((one) => !isSame(one, revocation)),
    revocation,
  ]);
  const problems = await untilEnforced(cluster, revision);
  const openPorts = await findOpenPorts(cluster, chain ?? certificatesIn(await clientCaOf(client)));
  const count = known.filter((one) => one.user === user && one.serial !== undefined).length;
  const lines = [
    serial === undefined
      ? `Revoked all certificates of ${user} issued until now (${count} on record).`
      : `Revoked the certificate ${serial} of ${user}.`,
    ...(serial === undefined && count === 0 ? ['Check the name: "quorate user list" has no such user.'] : []),
    ...(consequence ? [`Note that ${consequence}.`] : []),
    ...(problems.length > 0
      ? problems
      : [`Enforced by ${cluster.members.map(({ name }) => name).join(", ")}.`]),
    ...openPorts,
  ];
  return { lines, isEnforced: problems.length === 0 && openPorts.length === 0 };
}

/** A warning for each port of the store that trusts one of these certificates or CAs. */
async function findOpenPorts(cluster: FoundCluster, chain: readonly X509Certificate[]): Promise<string[]> {
  const { signal } = new AbortController();
  const responses = await queryMembers(cluster, CERTIFICATE_RECORDS.statusPath, signal);
  const isIssuer = ({ publicKey }: X509Certificate) =>
    chain.some((one) => one.publicKey.equals(publicKey) || one.verify(publicKey));
  return responses.flatMap(({ name, response }) =>
    Object.entries(objectIn(response, "storeCas"))
      .filter(([, bundle]) => certificatesIn(String(bundle)).some(isIssuer))
      .map(
        ([flag]) =>
          `Warning: the ${flag.startsWith("--peer") ? "peer" : "etcd"} port of ${name} ignores revocations ` +
          `and trusts the same CA, so the user can still read and write all data there: give ${flag} ` +
          "a CA of its own.",
      ),
  );
}

/** Lifts the revocation of one certificate, or all revocations of a user. Resolves with a report. */
export async function unrevoke(
  client: ApiClient,
  cluster: FoundCluster,
  selection: Selection,
): Promise<string[]> {
  const selected =
    selection.file === undefined
      ? findSelected(await listCertificates(client, cluster), selection)
      : recordOf((await readCertificateFile(selection.file))[0]!);
  const { user, serial } = selected;
  const what = serial === undefined ? `The certificates of ${user} are` : `The certificate ${serial} is`;
  const applies = (one: CertificateRecord) => (serial ? covers(one, selected) : one.user === user);
  if (!(await readRecords(client, "revoked")).some(applies)) return [`${what} not revoked.`];
  const revision = await changeRecords(client, "revoked", (all) =>
    serial === undefined ? all.filter((one) => one.user !== user) : exempt(all, selected),
  );
  return [`${what} valid again.`, ...(await untilEnforced(cluster, revision))];
}

function findSelected(known: readonly CertificateRecord[], { user, serial }: Selection): CertificateRecord {
  if (serial === undefined) return { user: user! };
  const found = known.filter((one) => one.serial === serial && (user ?? one.user) === one.user);
  if (found.length === 1) return found[0]!;
  const why = found.length > 1 ? "several users have it: name the user too" : "it is not on record";
  throw new CodedError("BAD_FLAGS", `--serial ${serial}: ${why}; see "quorate user list", or give --file`);
}

async function requireClientCa(client: ApiClient, chain: readonly X509Certificate[]): Promise<void> {
  const cas = certificatesIn(await clientCaOf(client));
  const isTrusted = cas.length === 0 || chain.some((one) => cas.some((ca) => one.verify(ca.publicKey)));
  if (isTrusted && !chain[0]!.ca && recordOf(chain[0]!).user !== "") return;
  throw new CodedError(
    "BAD_FLAGS",
    "--file: this is no user's certificate from the API's client CA. Revocation covers neither CAs nor the " +
      "etcd and peer ports: replace their CA. For a front proxy's certificate, give --force",
  );
}

/** Safety: the caller is an administrator, so at least one always remains. */
function requireOtherCaller(client: ApiClient, revocation: CertificateRecord): void {
  if (!ownCertificate(client).some((own) => covers(revocation, own))) return;
  throw new CodedError(
    "BAD_FLAGS",
    "this would revoke the certificate that you are using: make another administrator with " +
      '"quorate user add NAME --group system:masters", and run this with --kubeconfig NAME.kubeconfig',
  );
}

/** Resolves with a line for each member that does not enforce the list of that revision in time. */
async function untilEnforced(cluster: FoundCluster, revision: number): Promise<string[]> {
  const { signal } = new AbortController();
  for (let polls = 1; ; polls++) {
    const responses = await queryMembers(cluster, CERTIFICATE_RECORDS.statusPath, signal);
    const late = responses.filter(({ response }) => numberIn(response, "revision") < revision);
    if (polls < POLLS_MAX && late.some(({ problem }) => problem === undefined)) {
      await delay(POLL_MS);
      continue;
    }
    return late.map(
      ({ name, problem = "it lags behind" }) =>
        `Not confirmed by ${name}, which enforces it once it is upgraded and has caught up: ${problem}`,
    );
  }
}
