import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { KubernetesObject } from "@quorate/object";
import type { ExecutionContext } from "ava";
import { openFixture } from "./support/admission-fixture.ts";
import { rejectionOf, test } from "./support/with-fixture.ts";

/** A server that lets images through whose name begins with "good", and counts what it is asked. */
async function reviewer(t: ExecutionContext, failures: number[] = []) {
  const asked: string[] = [];
  const server = createServer(async (request, response) => {
    const pieces: Buffer[] = [];
    for await (const piece of request) pieces.push(piece as Buffer);
    const { spec } = JSON.parse(Buffer.concat(pieces).toString());
    const images: string[] = spec.containers.map((one: { image: string }) => one.image);
    asked.push(`${spec.namespace} ${images}`);
    const allowed = images.every((image) => image.startsWith("good"));
    response.statusCode = failures.shift() ?? 200;
    response.end(JSON.stringify({ status: { allowed, reason: allowed ? "" : "bad image" } }));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  return { asked, server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/review` };
}

function pod(image: string): KubernetesObject {
  const spec = { containers: [{ name: "c", image }] };
  return { kind: "Pod", apiVersion: "v1", metadata: { name: "p" }, spec };
}

test("a server says which images run; where it is gone, the configuration does", async (t) => {
  const { asked, server, url } = await reviewer(t);
  const open = async (defaultAllow: boolean) => {
    const imagePolicy = { kubeConfigFile: "x", retryBackoff: 1, defaultAllow };
    const fixture = await openFixture({
      enabled: ["ImagePolicyWebhook"],
      disabled: ["ServiceAccount"],
      configurations: { ImagePolicyWebhook: { imagePolicy } },
      imagePolicyServer: { url },
    });
    t.teardown(() => fixture.close());
    return fixture;
  };
  const [strict, lenient] = [await open(false), await open(true)];
  await strict.admit(pod("good:1"));
  await strict.admit(pod("good:1"));
  t.deepEqual(asked, ["default good:1"], "answers are kept");
  const refused = await rejectionOf(t, () => strict.admit(pod("evil")));
  t.regex(refused.message, /image policy webhook backend denied one or more images: bad image$/);
  server.close();
  server.closeAllConnections();
  await once(server, "close");
  t.is((await rejectionOf(t, () => strict.admit(pod("good:2")))).code, 403);
  await lenient.admit(pod("good:2"));
});

test("a call is retried after a 429, a 500 or a 502", async (t) => {
  const { asked, url } = await reviewer(t, [429, 500, 502]);
  const fixture = await openFixture({
    enabled: ["ImagePolicyWebhook"],
    disabled: ["ServiceAccount"],
    configurations: { ImagePolicyWebhook: { imagePolicy: { kubeConfigFile: "x", retryBackoff: 1 } } },
    imagePolicyServer: { url },
  });
  t.teardown(() => fixture.close());
  await fixture.admit(pod("good:1"));
  t.is(asked.length, 4);
});
