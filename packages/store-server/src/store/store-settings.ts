/** Turns the command line into a store's settings, or prints help, version or an error. */
import { join } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import { logOfLines, RenewedFiles } from "@quorate/cluster-pki/renewed-files";
import type { ClientTls, JwtOptions } from "@quorate/etcd-api";
import type { PeerTls } from "@quorate/replica";
import { readAuthToken } from "./auth-token-option.ts";
import { readConfigFile } from "./config-file.ts";
import { readEnvironment } from "./environment.ts";
import { GivenFlags } from "./given-flags.ts";
import { type ParsedFlags, parseGoFlags } from "./go-flags.ts";
import { logSettings } from "./start-lines.ts";
import { type StoreConfig, storeConfigOf } from "./store-config.ts";
import { currentName, EFFECTLESS, STORE_FLAGS, warningOf } from "./store-flags.ts";
import { helpText, USAGE_LINES, versionText } from "./store-help.ts";
import { LOG_LEVELS, type LogLevel, StoreLog, type StoreLogOptions } from "./store-log.ts";
import type { TlsConfig } from "./tls-config.ts";
import { readClientTls, readPeerTls } from "./tls-files.ts";

/** All that is needed to start. */
export interface StoreSettings {
  readonly config: StoreConfig;
  readonly log: StoreLog;
  readonly clientTls: ClientTls | undefined;
  readonly peerTls: PeerTls | undefined;
  /** Reloads the TLS files if they have changed; undefined if no files were given. */
  readonly renewClientTls: (() => Promise<ClientTls | undefined>) | undefined;
  readonly renewPeerTls: (() => Promise<PeerTls | undefined>) | undefined;
  readonly jwt: JwtOptions | undefined;
}

const FAILED = 1;
const USAGE = 2;

/** The settings, or the exit code after help, version or an error was printed. */
export async function readStoreSettings(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<StoreSettings | number> {
  let parsed: ParsedFlags;
  try {
    parsed = parseGoFlags(args, STORE_FLAGS);
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n${USAGE_LINES}`);
    return USAGE;
  }
  if (parsed.helpRequested) {
    process.stdout.write(helpText());
    return 0;
  }
  // Until the settings are known, log with the defaults.
  const early = new StoreLog({ level: "info", format: "json", outputs: ["default"] });
  let log = early;
  try {
    if (parsed.rest.length > 0) throw refused(`${JSON.stringify(parsed.rest[0])} is not a valid flag`);
    const flags = new GivenFlags(parsed.given);
    if (flags.bool("version")) {
      process.stdout.write(versionText());
      return 0;
    }
    const values = await gather(parsed, flags.text("config-file"), environment, early);
    log = new StoreLog(logOptionsOf(values));
    log.info("Running: ", { args: ["quorate", "store", ...args] });
    const config = storeConfigOf(values);
    warn(values, config, log);
    return await readFiles(config, log);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    if (error.code === "SHADOWED_VARIABLE") log.fatal(error.message);
    else log.warn("failed to verify flags", { error: error.message });
    return FAILED;
  }
}

/**
 * Validates what a start would, and returns the flags that have no effect, with the reason. Throws for the
 * first setting that is rejected. Self-signed certificates go into `scratch`; nothing else is written.
 */
export async function checkStoreSettings(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  scratch: string,
): Promise<(readonly [flag: string, reason: string])[]> {
  const parsed = parseGoFlags(args, STORE_FLAGS);
  if (parsed.rest.length > 0) throw refused(`${JSON.stringify(parsed.rest[0])} is not a valid flag`);
  const ignored: [string, string][] = [];
  const silent = () => new StoreLog({ level: "fatal", format: "json", outputs: ["/dev/null"] });
  const collecting = silent();
  collecting.warn = (message, fields) =>
    void ignored.push([String(fields?.key ?? fields?.["environment-variable"]).split("=")[0]!, message]);
  const values = await gather(parsed, parsed.given.get("config-file") ?? "", environment, collecting);
  logOptionsOf(values);
  const config = storeConfigOf(values);
  await readFiles({ ...config, dataDir: scratch }, silent());
  for (const name of values.explicit) {
    if (EFFECTLESS.has(currentName(name)) || (name.startsWith("discovery") && config.unusableDiscovery))
      ignored.push([`--${name}`, "it has no effect on Quorate's store"]);
  }
  return ignored;
}

function refused(message: string): CodedError<"BAD_FLAGS"> {
  return new CodedError("BAD_FLAGS", message);
}

async function gather(
  parsed: ParsedFlags,
  configFile: string,
  environment: NodeJS.ProcessEnv,
  log: StoreLog,
): Promise<GivenFlags> {
  const path = configFile || environment.ETCD_CONFIG_FILE;
  if (!path) {
    const given = new Map(parsed.given);
    readEnvironment(given, environment, log);
    return new GivenFlags(given);
  }
  const warnOf = (key: string) => log.warn("ignored an unknown key of the configuration file", { path, key });
  const values = new GivenFlags(await readConfigFile(path, warnOf));
  log.info(
    "loaded server configuration, other configuration command line flags and environment variables " +
      "will be ignored if provided",
    { path },
  );
  return values;
}

function logOptionsOf(values: GivenFlags): StoreLogOptions {
  const level = values.text("log-level");
  const format = values.text("log-format");
  if (!LOG_LEVELS.includes(level as LogLevel)) {
    throw refused(
      `unrecognized level: ${JSON.stringify(level)}: give --log-level one of ${LOG_LEVELS.join(", ")}`,
    );
  }
  if (format !== "json" && format !== "console") {
    throw refused(`unknown log format: ${format}, supported values json, console`);
  }
  const outputs = values.list("log-outputs");
  if (outputs.length > 1 && outputs.includes("default")) {
    throw refused(`multi logoutput for "default" is not supported yet`);
  }
  return { level: level as LogLevel, format, outputs };
}

function warn(values: GivenFlags, config: StoreConfig, log: StoreLog): void {
  for (const name of values.explicit) {
    const warning = warningOf(name);
    if (warning !== undefined) log.warn(warning);
  }
  const effectless = [...values.explicit].filter((name) => EFFECTLESS.has(currentName(name)));
  if (effectless.length > 0) log.info("flags that have no effect here", { flags: effectless });
  if (config.listenClientHttpUrls.length === 0) {
    log.warn("Running http and grpc server on single port. This is not recommended for production.");
  }
  if (config.name === "default") {
    log.warn(
      "it isn't recommended to use default name, please set a value for --name. " +
        "Note that etcd might run into issue when multiple members have the same default name",
      { name: config.name },
    );
  }
  if (values.number("bootstrap-defrag-threshold-megabytes") > 0) {
    log.info("Skipping defragmentation", { reason: "space is reclaimed continuously" });
  }
  if (!values.isGiven("data-dir"))
    log.warn("'data-dir' was empty; using default", { "data-dir": config.dataDir });
}

async function readFiles(config: StoreConfig, log: StoreLog): Promise<StoreSettings> {
  const certificates = join(config.dataDir, "fixtures");
  const clientUrls = [...config.listenClientUrls, ...config.listenClientHttpUrls];
  const clients = { folder: join(certificates, "client"), urls: clientUrls, log };
  const peers = { folder: join(certificates, "peer"), urls: config.listenPeerUrls, log };
  const clientTls = await readClientTls(config.clientTls, clients);
  if (!clientTls && config.listenMetricsUrls.some((url) => url.startsWith("https:"))) {
    throw refused("client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
  }
  const peerTls = await readPeerTls(config.peerTls, peers);
  const jwt = await readAuthToken(config.authToken);
  if (!jwt) log.warn("simple token is not cryptographically signed");
  logSettings(config, log);
  return {
    config,
    log,
    clientTls,
    peerTls,
    jwt,
    renewClientTls: renewalOf(config.clientTls, () => readClientTls(config.clientTls, clients), log),
    renewPeerTls: renewalOf(config.peerTls, () => readPeerTls(config.peerTls, peers), log),
  };
}

/** Undefined if no certificate was given: a self-signed one is not reloaded. */
function renewalOf<Tls>(
  { certFile, keyFile, caFile, crlFile, clientCertFile, clientKeyFile }: TlsConfig,
  read: () => Promise<Tls | undefined>,
  log: StoreLog,
): (() => Promise<Tls | undefined>) | undefined {
  if (!certFile) return undefined;
  const paths = [certFile, keyFile, caFile, crlFile, clientCertFile, clientKeyFile];
  const renewed = new RenewedFiles({ paths, read, log: logOfLines((line) => log.info(line)) });
  return () => renewed.take();
}
