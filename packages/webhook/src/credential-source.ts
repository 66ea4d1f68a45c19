/**
 * The current credentials of a kubeconfig's user: token and certificate files are reloaded, and an exec
 * plugin is run again when its credential expires or is rejected. All on use, with no timer.
 */
import { readFile } from "node:fs/promises";
import { textOfFile } from "@quorate/base";
import { type ExecPlugin, runExecPlugin } from "./exec-plugin.ts";

/** A bearer token, and PEM texts of the client certificate, its key and the server's CA bundle. */
export interface Credentials {
  readonly token?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly ca?: string | undefined;
}

/** Credentials as they were read at the start, and where newer ones come from. Plain data. */
export interface CredentialSettings extends Credentials {
  /** Absolute paths. */
  readonly tokenFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly caFile?: string;
  readonly exec?: ExecPlugin;
  readonly username?: string;
  readonly password?: string;
}

const REREAD_MS = 10_000;
/** Bound: the least time between reloads and plugin runs if a server rejects every request. */
const UNAUTHORIZED_MS = 1_000;

/** Shared by all requests to one server. */
export class CredentialSource {
  readonly #settings: CredentialSettings;
  readonly #hasFiles: boolean;
  #current: Credentials;
  #fromPlugin: Credentials | undefined;
  /** Wall times. */
  #pluginDueAtMs = Number.POSITIVE_INFINITY;
  #filesDueAtMs = Number.POSITIVE_INFINITY;
  #renewedAtMs = 0;
  #renewing: Promise<Credentials> | undefined;

  constructor(settings: CredentialSettings) {
    const { token, cert, key, ca, tokenFile, certFile, keyFile, caFile, exec } = settings;
    this.#settings = settings;
    this.#current = { token, cert, key, ca };
    this.#hasFiles = Boolean(tokenFile ?? certFile ?? keyFile ?? caFile);
    // The settings may be old: those of admission webhooks are read at the start, long before a first call.
    if (this.#hasFiles) this.#filesDueAtMs = 0;
    if (exec) this.#pluginDueAtMs = 0;
  }

  /** What `get` returned last. */
  get current(): Credentials {
    return this.#current;
  }

  /** The Authorization header for the current credentials. */
  get authorization(): string | undefined {
    const { username, password = "" } = this.#settings;
    if (this.#current.token) return `Bearer ${this.#current.token}`;
    return username && `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
  }

  /** Rejects only where the plugin fails. */
  get(): Credentials | Promise<Credentials> {
    if (Date.now() < Math.min(this.#filesDueAtMs, this.#pluginDueAtMs)) return this.#current;
    this.#renewing ??= this.#renew().finally(() => {
      this.#renewing = undefined;
    });
    return this.#renewing;
  }

  /** The server has responded with 401. */
  unauthorized(): void {
    const dueAtMs = this.#renewedAtMs + UNAUTHORIZED_MS;
    if (this.#hasFiles) this.#filesDueAtMs = Math.min(this.#filesDueAtMs, dueAtMs);
    if (this.#settings.exec) this.#pluginDueAtMs = Math.min(this.#pluginDueAtMs, dueAtMs);
  }

  async #renew(): Promise<Credentials> {
    const { exec } = this.#settings;
    if (exec && Date.now() >= this.#pluginDueAtMs) {
      const { expiresAtMs, ...credentials } = await runExecPlugin(exec);
      this.#fromPlugin = credentials;
      this.#pluginDueAtMs = expiresAtMs;
    }
    this.#current = { ...(await this.#readFiles()), ...this.#fromPlugin };
    this.#renewedAtMs = Date.now();
    if (this.#hasFiles) this.#filesDueAtMs = this.#renewedAtMs + REREAD_MS;
    return this.#current;
  }

  /** A file that is being replaced (absent, empty, or a certificate without its key yet) changes nothing. */
  async #readFiles(): Promise<Credentials> {
    const { tokenFile, certFile, keyFile, caFile } = this.#settings;
    const former = this.#current;
    const [token = former.token, cert = former.cert, key = former.key, ca = former.ca] = await Promise.all(
      [tokenFile, certFile, keyFile, caFile].map(readText),
    );
    const isSame = cert === former.cert && key === former.key;
    const pair = isSame || (await isPair(cert, key)) ? { cert, key } : { cert: former.cert, key: former.key };
    return { token: token?.trim(), ...pair, ca };
  }
}

async function readText(file: string | undefined): Promise<string | undefined> {
  const bytes = file === undefined ? undefined : await readFile(file).catch(() => undefined);
  const text = bytes && textOfFile(bytes);
  return text?.trim() ? text : undefined;
}

async function isPair(cert: string | undefined, key: string | undefined): Promise<boolean> {
  const { createSecureContext } = await import("node:tls");
  try {
    createSecureContext({ cert, key });
    return true;
  } catch {
    return false;
  }
}
