/** `quorate certs rotate-ca`: replaces the CAs in three phases, and says what to do between them. */
import type { RotationPhase } from "@quorate/cluster-pki/ca-rotation";
import { type AdminFlags, openPeerAdmin, withAdminFlags } from "@quorate/local-cluster/admin-flags";
import { Argument, Command } from "commander";
import { renderTable } from "../terminal/render-table.ts";

const AFTER: Readonly<Record<RotationPhase, string>> = {
  start: `All members trust the old and the new CAs, and still use the old certificates. Now:
  - Users: put pki/ca.crt, which holds both CAs, into every kubeconfig. The generated one is updated.
  - Kubelets: use it in their kubeconfig and as clientCAFile, and restart them.
  - kube-controller-manager: use it as --root-ca-file, and restart it.
  - Pods: kube-root-ca.crt is updated; restart those that read it only at their start.
Then run: quorate certs rotate-ca switch
`,
  switch: `All members use certificates of the new CAs, and still accept the old ones. Now:
  - Users: issue new kubeconfigs with "quorate user add". The generated one is updated; copy it again.
  - Kubelets, controllers and etcd clients: give them client certificates of the new CAs.
  - kube-controller-manager: give it pki/ca.key and the last certificate of pki/ca.crt to sign with.
  - Simulated nodes: restart them.
Then run: quorate certs rotate-ca finish
`,
  finish: "The old CAs are no longer trusted: certificates that they issued are rejected.\n",
};
const NONE = 'No CA rotation is in progress. "quorate certs rotate-ca start" begins one.\n';

async function rotate(phase: RotationPhase | undefined, flags: AdminFlags): Promise<void> {
  const { readRotations, rotateCas } = await import("@quorate/store-server/rotate-cas");
  const admin = await openPeerAdmin(flags);
  try {
    if (phase) {
      const reached = await rotateCas(admin, phase);
      process.stdout.write(reached ? AFTER[reached] : NONE);
      return;
    }
    const states = await readRotations(admin);
    const rows = states.map(({ member, rotation }) => [member.name, rotation?.phase ?? "-"]);
    process.stdout.write(
      states.some(({ rotation }) => rotation) ? renderTable([["MEMBER", "PHASE"], ...rows]) : NONE,
    );
  } finally {
    admin.close();
  }
}

/** The command with its flags. */
export function rotateCaCommand(): Command {
  const phase = new Argument("[phase]", "the phase to run or repeat (default: show the members' phases)");
  return withAdminFlags(new Command("rotate-ca").description("replace the cluster's CAs while it runs"))
    .addArgument(phase.choices(Object.keys(AFTER)))
    .action(rotate);
}
