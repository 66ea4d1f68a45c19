/** ClusterAdmin over the members' peer ports. Needs only the cluster's peer certificates. */
import { CodedError, hasCode, messageOf } from "@quorate/base";
import { ControlClient, type MemberView, type PeerTls, type ReplicaStatus } from "@quorate/replica";
import type { AdminRequest } from "../replica/handle-admin-request.ts";
import { RemoteMembership } from "../replica/remote-membership.ts";
import type { AdminMember, AdminStatus, ClusterAdmin } from "./cluster-admin.ts";

/** The peer URLs, and the client certificate to connect with. */
export interface PeerAdminOptions {
  readonly peerUrls: readonly string[];
  readonly tls: PeerTls | undefined;
}

const ASK_TIMEOUT_MS = 30_000;

/** Tries the URLs in order and uses the first member that responds. */
export class PeerAdmin implements ClusterAdmin {
  readonly #options: PeerAdminOptions;
  readonly #membership = new RemoteMembership(async (request) => (await this.#connected()).ask(request));
  #client: ControlClient | undefined;

  constructor(options: PeerAdminOptions) {
    this.#options = options;
  }

  async members(): Promise<readonly AdminMember[]> {
    const linearizable = await this.#membership.list(true).catch((error: unknown) => error as Error);
    if (!(linearizable instanceof Error)) return linearizable;
    // Without a quorum, fall back to one member's local view.
    return this.#membership.list(false);
  }

  async status(): Promise<readonly AdminStatus[]> {
    const members = await this.#membership.list(false);
    return Promise.all(
      members.map(async (member) => ({ ...(await this.#statusOf(member)), isArbiter: member.isArbiter })),
    );
  }

  add(peerUrls: readonly string[], isLearner: boolean): Promise<AdminMember> {
    return this.#membership.add({ peerUrls, isLearner });
  }

  replace(id: bigint, peerUrls: readonly string[], isLearner: boolean): Promise<AdminMember> {
    return this.#membership.replace(id, { peerUrls, isLearner });
  }

  remove(id: bigint): Promise<void> {
    return this.#membership.remove(id);
  }

  promote(id: bigint): Promise<void> {
    return this.#membership.promote(id);
  }

  update(id: bigint, peerUrls: readonly string[]): Promise<void> {
    return this.#membership.update(id, peerUrls);
  }

  moveLeader(to: bigint): Promise<void> {
    return this.#membership.moveLeader(to);
  }

  async *backup(): AsyncGenerator<Uint8Array> {
    const request: AdminRequest = { op: "backup" };
    yield* (await this.#connected()).chunks(request);
  }

  /** Sends a request to one member, on a connection of its own. Errors begin with the member's name. */
  async askMember({ id, name, peerUrls }: AdminMember, request: AdminRequest): Promise<unknown> {
    let client: ControlClient | undefined;
    try {
      client = await ControlClient.open(peerUrls[0] ?? "", this.#options.tls, ASK_TIMEOUT_MS);
      return await client.ask(request);
    } catch (error) {
      const why = hasCode(error, "UNKNOWN_REQUEST")
        ? "it runs an earlier release: upgrade it"
        : messageOf(error);
      throw new CodedError((error as CodedError).code, `member ${name || id.toString(16)}: ${why}`);
    } finally {
      client?.close();
    }
  }

  close(): void {
    this.#client?.close();
  }

  async #connected(): Promise<ControlClient> {
    if (this.#client) return this.#client;
    const reasons: string[] = [];
    for (const url of this.#options.peerUrls) {
      try {
        this.#client = await ControlClient.open(url, this.#options.tls);
        return this.#client;
      } catch (error) {
        reasons.push(messageOf(error));
      }
    }
    const why = reasons.join("; ") || "no peer URL is known";
    throw new CodedError("UNAVAILABLE", `no member responds: is the cluster started? (${why})`);
  }

  async #statusOf(member: MemberView): Promise<AdminStatus> {
    const { id, name, peerUrls } = member;
    const endpoint = peerUrls[0] ?? "";
    let client: ControlClient | undefined;
    try {
      client = await ControlClient.open(endpoint, this.#options.tls);
      const request: AdminRequest = { op: "status" };
      const status = (await client.ask(request)) as ReplicaStatus;
      const { term, lastIndex, appliedIndex, revision, dbSizeBytes, logWrite } = status;
      const role = status.isLearner
        ? "learner"
        : status.role.endsWith("candidate")
          ? "candidate"
          : status.role;
      return {
        id,
        name,
        endpoint,
        role: role as AdminStatus["role"],
        term,
        lastIndex,
        appliedIndex,
        revision,
        dbSizeBytes,
        alarms: status.alarms,
        diskMsP99: logWrite.p99Ms,
        ...(status.backup && { backup: status.backup }),
        problem: status.leader === 0n ? "it has no leader" : undefined,
      };
    } catch (error) {
      return { id, name, endpoint, role: "unknown", alarms: [], problem: messageOf(error) };
    } finally {
      client?.close();
    }
  }
}
