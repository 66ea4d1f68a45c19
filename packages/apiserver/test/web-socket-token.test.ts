import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { SUPERUSER_GROUP } from "@quorate/auth";
import { WebSocket } from "ws";
import { testWithServer } from "./support/with-server.ts";

const user = { name: "browser", uid: "", groups: [SUPERUSER_GROUP], extra: {} };
const test = testWithServer({
  authenticator: {
    authenticate: ({ headers }) => (headers.authorization === "Bearer sécret" ? user : undefined),
  },
});
const token = (text: string) =>
  `base64url.bearer.authorization.k8s.io.${Buffer.from(text).toString("base64url")}`;

test("a browser names its token as a protocol, which the response does not repeat", async (t) => {
  const { ca, server } = t.context.started;
  const url = `${server.url.replace("https:", "wss:")}/api/v1/namespaces?watch=true`;
  const open = (...protocols: string[]) => new WebSocket(url, protocols, { ca });
  const socket = open(token("sécret"), "base64.binary.k8s.io");
  await once(socket, "open");
  t.is(socket.protocol, "base64.binary.k8s.io");
  socket.terminate();
  const refused = [
    [token("other"), "base64.binary.k8s.io"],
    [token("sécret")],
    [token("sécret"), token("x"), "a"],
    [],
  ];
  for (const protocols of refused) {
    const wrong = open(...protocols);
    wrong.on("error", () => {});
    const [, answer] = (await once(wrong, "unexpected-response")) as [unknown, IncomingMessage];
    t.is(answer.resume().statusCode, 401);
  }
});
