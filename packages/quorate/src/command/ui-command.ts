/** `quorate ui`: a link to the live page of a cluster, which lets in whoever opens it first. */
import { join } from "node:path";
import { Command } from "commander";
import { duration } from "../flags/flag-values.ts";

interface UiFlags {
  readonly kubeconfig: string;
  readonly role: string;
  readonly lasts: number;
}

async function printLink({ kubeconfig, role, lasts }: UiFlags): Promise<void> {
  const [{ ApiClient }, { makeLoginLink }, { readWebhookKubeconfig }] = await Promise.all([
    import("../reencrypt/api-client.ts"),
    import("../page/make-login-link.ts"),
    import("../configuration/webhook-kubeconfig.ts"),
  ]);
  const endpoint = await readWebhookKubeconfig("--kubeconfig", kubeconfig);
  const client = new ApiClient(endpoint, 1);
  try {
    const options = { server: new URL(endpoint.url).origin, role, lastsSeconds: Math.ceil(lasts / 1000) };
    const link = await makeLoginLink(client, options, new AbortController().signal);
    process.stdout.write(
      `${link}\n\nIt works once, within ten minutes. Browsers warn of the cluster's own authority:\n` +
        "its certificate is the certificate-authority-data of the kubeconfig.\n",
    );
  } finally {
    client.close();
  }
}

/** The command. */
export function uiCommand(): Command {
  return new Command("ui")
    .description("print a link that opens the live page of the cluster in a browser, once")
    .option("--kubeconfig <file>", "the administrator's", join(".quorate", "kubeconfig"))
    .option("--role <name>", "cluster role that says what the page may see, like view", "cluster-admin")
    .option(
      "--lasts <duration>",
      "how long the browser stays logged in, at least 10m",
      duration,
      8 * 3_600_000,
    )
    .action(printLink);
}
