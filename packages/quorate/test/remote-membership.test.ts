import { membershipContract } from "@quorate/mvcc/contract";
import { ControlClient } from "@quorate/replica";
import { RemoteMembership } from "@quorate/store-server/remote-membership";
import test, { type ExecutionContext } from "ava";
import { memberSettings, peerUrlsOf, started } from "./member-fixture.ts";

let context: ExecutionContext;

membershipContract({
  test: (title, body) =>
    test.serial(`at a member's peer port: ${title}`, (t) => {
      context = t;
      return body(t);
    }),
  factory: async () => {
    const [settings] = await memberSettings(context, 1);
    const member = await started(context, settings!);
    // Until it has told the cluster of itself.
    while ((await member.membership.list()).some(({ name }) => name === "")) await member.kv.barrier();
    const client = await ControlClient.open(peerUrlsOf(settings!)[0]!, undefined);
    return {
      membership: new RemoteMembership((request) => client.ask(request)),
      close: async () => client.close(),
    };
  },
});
