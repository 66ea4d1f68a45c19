/**
 * No call is carried out, and no read served, that auth forbids at its place in the log. The checker keeps a
 * model of its own of users, roles and permissions, index by index, from the auth commands that were applied.
 * All permissions of a run are for one range, which holds all keys of the calls that are checked.
 */
import { type AuthRequest, type Command, type PlainCommand, textOf } from "@quorate/mvcc";
import type { Report } from "./history.ts";

const CHECKER = "only authorized calls";

/** Whose token a client shows: the user, and the password with which it logged in. */
export interface Login {
  readonly user: string;
  readonly password: string;
}

type Right = "read" | "write" | "admin";

interface AuthState {
  /** It holds from this entry on. */
  index: number;
  isEnabled: boolean;
  readonly users: Map<string, { password: string; readonly roles: Set<string> }>;
  /** What each role may do in the range. */
  readonly roles: Map<string, string>;
}

function change(state: AuthState, request: AuthRequest): void {
  const { users, roles } = state;
  switch (request.type) {
    case "enable":
    case "disable":
      state.isEnabled = request.type === "enable";
      break;
    case "user-add":
      users.set(request.name, { password: request.passwordHash, roles: new Set() });
      break;
    case "user-delete":
      users.delete(request.name);
      break;
    case "user-change-password":
      users.get(request.name)!.password = request.passwordHash;
      break;
    case "user-grant-role":
      users.get(request.name)!.roles.add(request.role);
      break;
    case "user-revoke-role":
      users.get(request.name)!.roles.delete(request.role);
      break;
    case "role-grant-permission":
      roles.set(request.role, request.permission.type);
      break;
    case "role-delete":
      for (const user of users.values()) user.roles.delete(request.role);
      roles.delete(request.role);
      break;
    case "role-revoke-permission":
      roles.delete(request.role);
      break;
    case "role-add":
      break;
  }
}

function allows({ isEnabled, users, roles }: AuthState, login: Login | undefined, right: Right): boolean {
  if (!isEnabled) return true;
  const user = login && users.get(login.user);
  if (!user || user.password !== login.password) return false;
  return user.roles.has("root") || [...user.roles].some((role) => roles.get(role)?.includes(right));
}

/** The key or the role by which a command is known again. */
function nameOf(command: PlainCommand): string | undefined {
  if (command.op === "put" || command.op === "delete-range") return textOf(command.request.key);
  if (command.op === "auth") return command.request.type === "role-add" ? command.request.role : undefined;
  const first = command.op === "txn" ? command.request.success[0] : undefined;
  return first?.op === "put" ? textOf(first.request.key) : undefined;
}

function describe(login: Login | undefined): string {
  return login ? `${login.user} (password ${login.password})` : "a client without a token";
}

/** The auth of one run. */
export class AuthorizedCalls {
  readonly #report: Report;
  readonly #states: AuthState[] = [{ index: 0, isEnabled: false, users: new Map(), roles: new Map() }];
  readonly #calls = new Map<string, Login | undefined>();
  #lastIndex = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  /** A client is about to write the key, or to add the role, of this name, which no other call uses. */
  calling(name: string, login: Login | undefined): void {
    this.#calls.set(name, login);
  }

  /** A member has carried out the command of an entry. */
  carriedOut(index: number, command: Command): void {
    if (index <= this.#lastIndex) return;
    this.#lastIndex = index;
    const plain = command.op === "as-user" ? command.command : command;
    const state = this.#states.at(-1)!;
    const name = this.#calls.size > 0 ? nameOf(plain) : undefined;
    if (name !== undefined && this.#calls.has(name)) {
      const login = this.#calls.get(name);
      if (!allows(state, login, plain.op === "auth" ? "admin" : "write"))
        this.#report(CHECKER, `entry ${index}: ${plain.op} ${name} was carried out for ${describe(login)}`);
    }
    if (plain.op !== "auth" || plain.request.type === "role-add") return;
    const next = { ...structuredClone(state), index };
    change(next, plain.request);
    this.#states.push(next);
  }

  /** A read was served that took effect at an entry from `first` to `last`: one of them must allow it. */
  served(login: Login | undefined, first: number, last: number): void {
    const states = this.#states.filter(
      ({ index }, at) => index <= last && (this.#states[at + 1]?.index ?? Infinity) > first,
    );
    if (!states.some((state) => allows(state, login, "read")))
      this.#report(CHECKER, `a read between entries ${first} and ${last} was served to ${describe(login)}`);
  }
}
