/**
 * Auth is enabled, changed and disabled while one member lags, and clients call that member all the time:
 * without a token, with a good one, with one that has lost its rights. `AuthorizedCalls` is the judge.
 */
import type { Login } from "../check/authorized-calls.ts";
import type { SimMember } from "../world/sim-member.ts";
import type { Operator } from "./operator.ts";

const RANGE = { key: Buffer.from("auth/"), range_end: Buffer.from("auth0") };
const READ_WRITE = 2;
const ROOT: Login = { user: "root", password: "root" };
const CHANGES = 3;

interface Session {
  readonly login: Login;
  readonly token: string;
}

class AuthChanges {
  readonly #operator: Operator;
  /** Every login that ever succeeded; undefined is the client without a token. */
  readonly #sessions: (Session | undefined)[] = [undefined];
  #rootToken: string | undefined;
  #names = 0;

  constructor(operator: Operator) {
    this.#operator = operator;
  }

  async run(): Promise<void> {
    const operator = this.#operator;
    await this.#admin("UserAdd", { name: ROOT.user, password: ROOT.password });
    await this.#admin("UserGrantRole", { user: ROOT.user, role: "root" });
    await this.#whileLagging(() => this.#admin("AuthEnable", {}));
    for (let round = 0; round < CHANGES; round++) {
      let user = "";
      await this.#whileLagging(async (lagging) => {
        user = await this.#addUser(lagging);
      });
      await this.#whileLagging(() => this.#revoke(user));
      if (operator.random.int(3) > 0) continue;
      await this.#admin("AuthDisable", {});
      await this.#whileLagging(() => this.#admin("AuthEnable", {}));
    }
    await this.#admin("AuthDisable", {});
  }

  /** Makes a change while a follower lags in one of four ways and is called until it has caught up. */
  async #whileLagging(change: (lagging: SimMember) => Promise<unknown>): Promise<void> {
    const operator = this.#operator;
    const { network } = operator.cluster;
    const roles = await operator.roles();
    if (!roles) return;
    const lagging = roles.followers[0]!;
    const lagMs = operator.choose([150, 300, 1500]);
    const way = operator.random.int(4);
    if (way === 0) lagging.life?.pause(lagMs);
    else if (way === 1) lagging.stop(false);
    else if (way === 2) network.hold(roles.leader.id, lagging.id, lagMs);
    else lagging.machine.disk.slowness = lagMs / 2;
    const changed = change(lagging);
    for (let step = 0; step < 12; step++) {
      await operator.sleep(lagMs / 8);
      if (step === 4) lagging.resume();
      for (const session of [undefined, this.#sessions.at(-1), operator.choose(this.#sessions)])
        void this.#call(lagging, session);
    }
    lagging.machine.disk.slowness = 1;
    await changed;
  }

  /** Adds a user who may read and write, and logs in. Its token must be valid at once on every member. */
  async #addUser(lagging: SimMember): Promise<string> {
    const operator = this.#operator;
    const user = `user-${++this.#names}`;
    const login = { user, password: "first" };
    await this.#admin("RoleAdd", { name: user });
    await this.#admin("RoleGrantPermission", { name: user, perm: { ...RANGE, permType: READ_WRITE } });
    await this.#admin("UserAdd", { name: user, password: login.password });
    await this.#admin("UserGrantRole", { user, role: user });
    const token = await this.#logIn(login);
    if (token === undefined) return user;
    this.#sessions.push({ login, token });
    if (!lagging.api) return user;
    const request = { key: RANGE.key, serializable: operator.random.int(2) === 0 };
    const { error } = await operator.call(lagging, "KV/Range", request, token);
    operator.expect("a new token is valid everywhere", !error, `${user} at member ${lagging.id}: ${error}`);
    return user;
  }

  #revoke(user: string): Promise<unknown> {
    const [method, request] = this.#operator.choose<[string, object]>([
      ["UserDelete", { name: user }],
      ["UserChangePassword", { name: user, password: "second" }],
      ["UserRevokeRole", { name: user, role: user }],
      ["RoleDelete", { role: user }],
      ["RoleRevokePermission", { role: user, ...RANGE }],
      ["RoleGrantPermission", { name: user, perm: { ...RANGE, permType: this.#operator.random.int(2) } }],
    ]);
    return this.#admin(method, request);
  }

  /** One call of any kind. */
  async #call(member: SimMember, session: Session | undefined): Promise<void> {
    const operator = this.#operator;
    const { auth, history } = operator.cluster;
    const { replica } = member;
    if (!replica) return;
    const name = `auth/${++this.#names}`;
    const key = Buffer.from(name);
    const [method, request] = operator.choose<[string, object]>([
      ["KV/Range", { key }],
      ["KV/Range", { key, serializable: true }],
      ["KV/Put", { key }],
      ["KV/DeleteRange", { key }],
      ["KV/Txn", { success: [{ request_put: { key } }] }],
      ["Auth/RoleAdd", { name }],
    ]);
    auth.calling(name, session?.login);
    const first = "serializable" in request ? replica.store.appliedIndex : history.lastIndex;
    const { error } = await operator.call(member, method, request, session?.token);
    operator.cluster.count(error ? "auth: calls refused" : "auth: calls served");
    if (method === "KV/Range" && !error) auth.served(session?.login, first, replica.store.appliedIndex);
  }

  /** A change by root at the leader. */
  async #admin(method: string, request: object): Promise<void> {
    const operator = this.#operator;
    const { leader } = operator.cluster;
    if (!leader) return;
    const isEnabled = leader.replica!.store.auth.enabled;
    if (isEnabled) this.#rootToken ??= await this.#logIn(ROOT);
    const { error } = await operator.call(leader, `Auth/${method}`, request, this.#rootToken);
    operator.expect("a healthy majority takes writes", !error, `${method} at member ${leader.id}: ${error}`);
    if (error) this.#rootToken = undefined;
  }

  async #logIn({ user: name, password }: Login): Promise<string | undefined> {
    const operator = this.#operator;
    const { leader } = operator.cluster;
    if (!leader) return undefined;
    return (await operator.call<{ token: string }>(leader, "Auth/Authenticate", { name, password })).response
      ?.token;
  }
}

/** Runs the scenario; auth is off again at its end. */
export function authChanges(operator: Operator): Promise<void> {
  return new AuthChanges(operator).run();
}
