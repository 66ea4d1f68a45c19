/**
 * Reads the admission flags and --admission-control-config-file: an AdmissionConfiguration that gives each
 * plugin's configuration inline or by path.
 */
import { stat } from "node:fs/promises";
import { dirname, isAbsolute, resolve } from "node:path";
import {
  ADMISSION_PLUGINS,
  type AdmissionSettings,
  checkPluginConfiguration,
  chosenPlugins,
} from "@quorate/admission";
import { CodedError, lookupTable, messageOf } from "@quorate/base";
import { readKubeconfig, readKubeconfigUsers } from "@quorate/client/kubeconfig";
import { readYamlFile } from "@quorate/host/read-yaml-file";
import { isObject, type JsonObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { WebhookEndpoint, WebhookUsers } from "@quorate/webhook";
import type { AdmissionFlags } from "../flags/admission-flags.ts";

type Configurations = Readonly<Record<string, JsonObject>>;

const FLAG = "--admission-control-config-file";
const VERSIONS = [
  ...["v1", "v1beta1", "v1alpha1"].map((version) => `apiserver.config.k8s.io/${version}`),
  "apiserver.k8s.io/v1alpha1",
];
/** Plugins whose configuration may be the whole file, each with the field that identifies it. */
const UNNAMED = { ImagePolicyWebhook: "imagePolicy", PodNodeSelector: "podNodeSelectorPluginConfig" };

/** Throws BAD_FLAGS that names the flag, and the file with what is wrong in it. */
export async function readAdmissionSettings(flags: AdmissionFlags): Promise<AdmissionSettings> {
  const { enabled, disabled } = choiceOf(flags);
  const { defaultNotReadyTolerationSeconds: notReady, defaultUnreachableTolerationSeconds: unreachable } =
    flags;
  let plugins: readonly string[];
  try {
    plugins = chosenPlugins({ enabled, disabled });
  } catch (error) {
    const flag = "--enable-admission-plugins, --disable-admission-plugins";
    throw new CodedError("BAD_FLAGS", `${flag}: ${messageOf(error)}`);
  }
  const file = flags.admissionControlConfigFile;
  const configurations = file === undefined ? {} : await readConfigurations(file, plugins);
  for (const name of ["EventRateLimit", "ImagePolicyWebhook"]) {
    if (!plugins.includes(name) || configurations[name] !== undefined) continue;
    throw new CodedError(
      "BAD_FLAGS",
      `--enable-admission-plugins: ${name} needs a configuration; see ${FLAG}`,
    );
  }
  return {
    enabled,
    disabled,
    configurations,
    tolerationSeconds: { notReady, unreachable },
    allowsPrivileged: flags.allowPrivileged,
    ...(file !== undefined && (await serversIn(file, configurations))),
  };
}

/** --admission-control lists all enabled plugins; the other two flags change the default. */
function choiceOf(flags: AdmissionFlags): Required<Pick<AdmissionSettings, "enabled" | "disabled">> {
  const { enableAdmissionPlugins: enabled = [], disableAdmissionPlugins: disabled = [] } = flags;
  const { admissionControl: only } = flags;
  if (only === undefined) return { enabled, disabled };
  if (enabled.length > 0 || disabled.length > 0) {
    // Deviation: kube-apiserver rejects an empty one too. Command lines that work keep working.
    if (only.length === 0) return { enabled, disabled };
    const others = "--enable-admission-plugins and --disable-admission-plugins";
    throw new CodedError("BAD_FLAGS", `--admission-control can't be given beside ${others}: leave it out`);
  }
  return { enabled: only, disabled: Object.keys(ADMISSION_PLUGINS).filter((name) => !only.includes(name)) };
}

/** By plugin name. As in kube-apiserver, configurations of disabled plugins are not validated. */
async function readConfigurations(file: string, plugins: readonly string[]): Promise<Configurations> {
  const given = await readObject(file);
  const { kind, apiVersion } = given;
  const unnamed = Object.entries(UNNAMED).filter(([, field]) => field in given);
  if (unnamed.length > 0) {
    return Object.fromEntries(
      unnamed.map(([name, field]) => [name, checked(file, name, { [field]: given[field]! })]),
    );
  }
  if (kind !== "AdmissionConfiguration" || !VERSIONS.includes(String(apiVersion))) {
    const found = `kind "${kind ?? ""}" of "${apiVersion ?? ""}"`;
    throw badFile(file, `expected an AdmissionConfiguration of ${VERSIONS[0]}, got ${found}`);
  }
  const configurations: Record<string, JsonObject> = lookupTable();
  for (const plugin of objectsIn(given, "plugins")) {
    const name = stringIn(plugin, "name");
    // As in kube-apiserver, the first entry with a name wins.
    if (configurations[name] !== undefined) continue;
    const path = stringIn(plugin, "path");
    const place = path === "" ? file : resolve(dirname(file), path);
    const own = isObject(plugin.configuration) ? plugin.configuration : undefined;
    const configuration = own ?? (path === "" ? undefined : await readObject(place));
    if (configuration === undefined) continue;
    checked(place, name, configuration);
    if (!plugins.includes(name)) continue;
    await requireDirectory(place, stringIn(configuration, "staticManifestsDir"));
    configurations[name] = configuration;
  }
  return configurations;
}

/** Checks the directory of static manifests, if a configuration names one. */
async function requireDirectory(file: string, directory: string): Promise<void> {
  if (directory === "") return;
  const why = !isAbsolute(directory)
    ? "must be an absolute file path"
    : await stat(directory).then(
        (found) => (found.isDirectory() ? undefined : "must be a directory"),
        (error: unknown) => `unable to read: ${messageOf(error)}`,
      );
  if (why !== undefined) throw badFile(file, `staticManifestsDir "${directory}" ${why}`);
}

function checked(file: string, plugin: string, configuration: JsonObject): JsonObject {
  try {
    checkPluginConfiguration(plugin, configuration);
  } catch (error) {
    throw badFile(file, messageOf(error));
  }
  return configuration;
}

/** Reads the kubeconfigs that plugin configurations name: webhook servers and their credentials. */
async function serversIn(
  file: string,
  configurations: Configurations,
): Promise<Pick<AdmissionSettings, "webhookUsers" | "imagePolicyServer">> {
  const usersOf = async (plugin: string): Promise<WebhookUsers | undefined> => {
    const path = stringIn(configurations[plugin], "kubeConfigFile");
    if (path === "") return undefined;
    if (!isAbsolute(path))
      throw badFile(file, `${plugin}: kubeConfigFile "${path}" must be an absolute path`);
    return readKubeconfigUsers(FLAG, path);
  };
  const policy = objectIn(configurations["ImagePolicyWebhook"], "imagePolicy");
  const server: WebhookEndpoint | undefined =
    configurations["ImagePolicyWebhook"] &&
    (await readKubeconfig(FLAG, resolve(dirname(file), stringIn(policy, "kubeConfigFile"))));
  return {
    webhookUsers: {
      mutating: await usersOf("MutatingAdmissionWebhook"),
      validating: await usersOf("ValidatingAdmissionWebhook"),
    },
    imagePolicyServer: server,
  };
}

async function readObject(file: string): Promise<JsonObject> {
  const value = await readYamlFile(FLAG, file);
  if (isObject(value)) return value;
  throw badFile(file, "it holds no object");
}

function badFile(file: string, why: string): CodedError {
  return new CodedError("BAD_FLAGS", `${FLAG} ${file}: ${why}`);
}
