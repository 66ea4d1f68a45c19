/** Runs the credential plugin of a kubeconfig (`users[].user.exec`), as client-go does without a terminal. */
import { messageOf } from "@quorate/base";
import { type JsonObject, objectIn, objectJson, parseJson, stringIn } from "@quorate/object";

/** A plugin as the kubeconfig describes it. */
export interface ExecPlugin {
  readonly apiVersion: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly installHint?: string | undefined;
  /** `spec.cluster` of its input, with `provideClusterInfo`. */
  readonly cluster?: JsonObject | undefined;
}

/** What a plugin has printed: a token, a client certificate, or both. */
export interface ExecCredential {
  readonly token: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  /** Wall time; infinite where it names none. */
  readonly expiresAtMs: number;
}

/** Bound: how long a plugin may run, and what it may print. */
const LIMITS = { timeout: 60_000, killSignal: "SIGKILL", maxBuffer: 1 << 20 } as const;
const SHOWN_MAX = 200;

/** Rejects with an Error that names the plugin, and never holds what it has printed on stdout. */
export async function runExecPlugin(plugin: ExecPlugin): Promise<ExecCredential> {
  const fail = (why: string): never => {
    throw new Error(`getting credentials: exec plugin ${plugin.command}: ${why}`);
  };
  const output = parse(await run(plugin).catch((error: unknown) => fail(messageOf(error))));
  if (stringIn(output, "kind") !== "ExecCredential" || stringIn(output, "apiVersion") !== plugin.apiVersion) {
    fail(`it must print an ExecCredential of ${plugin.apiVersion} as JSON`);
  }
  const [token, cert, key, expiry] = [
    "token",
    "clientCertificateData",
    "clientKeyData",
    "expirationTimestamp",
  ].map((name) => stringIn(objectIn(output, "status"), name) || undefined);
  if (!cert !== !key) fail("it returned only a certificate or a key, not both");
  if (!token && !cert) fail("it returned neither a token nor a certificate");
  const expiresAtMs = expiry === undefined ? Number.POSITIVE_INFINITY : Date.parse(expiry);
  if (Number.isNaN(expiresAtMs)) fail("its expirationTimestamp is no RFC 3339 time");
  return { token, cert, key, expiresAtMs };
}

async function run({ apiVersion, command, args, env, installHint, cluster }: ExecPlugin): Promise<string> {
  const { execFile } = await import("node:child_process");
  const input = objectJson({ kind: "ExecCredential", apiVersion, spec: { cluster, interactive: false } });
  const options = { ...LIMITS, env: { ...process.env, ...env, KUBERNETES_EXEC_INFO: input } };
  return new Promise((resolve, reject) => {
    const child = execFile(command, args, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else if (error.code === "ENOENT")
        reject(new Error(`executable not found. ${installHint ?? ""}`.trim()));
      else
        reject(new Error(`it ended with ${error.code ?? error.signal}: ${stderr.trim().slice(-SHOWN_MAX)}`));
    });
    child.stdin?.end();
  });
}

function parse(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}
