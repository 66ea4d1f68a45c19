/** `quorate certs`: certificates for members on several machines, and what to type on each. */
import { isIP, isIPv6 } from "node:net";
import { join } from "node:path";
import type { MemberPlace } from "@quorate/cluster-pki/member-folders";
import { shellWord, shownPath } from "@quorate/host/shown-path";
import { DEFAULT_SERVICE_RANGE } from "@quorate/registry/service-address";
import { addressRanges, port } from "@quorate/server/flag-values";
import { MEMBER_NAME } from "@quorate/server/member-name";
import { Command, InvalidArgumentError } from "commander";
import { rotateCaCommand } from "./rotate-ca-command.ts";

const HOST_NAME = /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/i;
const ON_THE_MACHINE = "/var/lib/quorate";
const UNPACK = `'mkdir -p ${ON_THE_MACHINE} && tar -C ${ON_THE_MACHINE} -x --no-same-owner'`;

interface CertsFlags {
  readonly out: string;
  readonly securePort: number;
  readonly peerPort: number;
  readonly withCaKeys: boolean;
  readonly serviceClusterIpRange: string;
}

/** `m1=10.0.0.1,node1.example`: a name, and where the member is reached; the first address is advertised. */
function memberPlace(text: string, before: readonly MemberPlace[] = []): readonly MemberPlace[] {
  const [name = "", list = "", ...rest] = text.split("=");
  const hosts = list.split(",").map((host) => host.replace(/^\[(.*)\]$/, "$1"));
  const areHosts = hosts.every((host) => isIP(host) || HOST_NAME.test(host));
  if (!MEMBER_NAME.test(name) || !areHosts || rest.length > 0) {
    throw new InvalidArgumentError(`${text} must be like m1=10.0.0.1 or m1=10.0.0.1,node1.example.`);
  }
  const other = before.find((one) => one.name === name || one.hosts[0] === hosts[0]);
  if (other) throw new InvalidArgumentError(`${text} has the name or the address of ${other.name}.`);
  return [...before, { name, hosts }];
}

function urlOf(host: string, number: number): string {
  return `https://${isIPv6(host) ? `[${host}]` : host}:${number}`;
}

async function makeCerts(members: readonly MemberPlace[], flags: CertsFlags): Promise<void> {
  const { out, securePort, peerPort, serviceClusterIpRange } = flags;
  const { makeMemberFolders } = await import("@quorate/cluster-pki/member-folders");
  const kubeconfig = await makeMemberFolders({
    folder: out,
    members: members.map((member) => ({ ...member, endpoint: urlOf(member.hosts[0]!, securePort) })),
    serviceRange: serviceClusterIpRange,
    withCaKeys: flags.withCaKeys,
  });
  const initialCluster = members.map(({ name, hosts }) => `${name}=${urlOf(hosts[0]!, peerPort)}`).join(",");
  const lines = members.flatMap(({ name, hosts }) => {
    const host = hosts[0]!;
    const bind = isIP(host) ? host : "0.0.0.0";
    return [
      "",
      `# ${name}: copy its folder to the machine, and start it there`,
      `tar -C ${shellWord(shownPath(join(out, name)))} -c . | ssh root@${host} ${UNPACK}`,
      `quorate serve --name ${name} --data-dir ${ON_THE_MACHINE} \\`,
      `  --bind-address ${bind} --secure-port ${securePort} --listen-peer-urls ${urlOf(bind, peerPort)} \\`,
      ...(bind === host ? [] : [`  --initial-advertise-peer-urls ${urlOf(host, peerPort)} \\`]),
      `  --initial-cluster ${initialCluster}`,
    ];
  });
  const place = shownPath(out);
  process.stdout.write(
    `${[
      `Made certificates for ${members.map(({ name }) => name).join(", ")} in ${place}.`,
      `Keep ${join(place, "authorities")}: its keys sign renewals and further members.`,
      ...lines,
      "",
      "# from anywhere",
      `kubectl --kubeconfig ${shellWord(shownPath(kubeconfig))} get namespaces`,
    ].join("\n")}\n`,
  );
}

/** The command with its flags. */
export function certsCommand(): Command {
  return new Command("certs")
    .description("generate certificates for members on several machines, and print their start commands")
    .argument("<members...>", "like m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3", memberPlace)
    .option(
      "--out <folder>",
      "output directory; a second run renews certificates and adds members",
      "quorate-certs",
    )
    .option("--secure-port <port>", "API server port of the members", port, 6443)
    .option("--peer-port <port>", "peer port of the members", port, 2380)
    .option(
      "--service-cluster-ip-range <ranges>",
      "CIDRs of Service cluster IPs, as in quorate serve",
      addressRanges,
      DEFAULT_SERVICE_RANGE,
    )
    .option("--with-ca-keys", "give members the CA keys, for renewal, member invite and rotate-ca", false)
    .action(makeCerts)
    .addCommand(rotateCaCommand());
}
