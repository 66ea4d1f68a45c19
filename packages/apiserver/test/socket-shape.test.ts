// Runs in its own process: it sets a flag of V8.
import { connect } from "node:http2";
import type { TLSSocket } from "node:tls";
import { setFlagsFromString } from "node:v8";
import type { RequestStream } from "@quorate/http2";
import test from "ava";
import { SecureListener } from "../src/connection/secure-listener.ts";
import { DEFAULT_LIMITS } from "../src/limits.ts";
import { issueCa, issueCertificate } from "./support/certificates.ts";

setFlagsFromString("--allow-natives-syntax");
const hasFastProperties = new Function("object", "return %HasFastProperties(object)");

test("a client's socket keeps its certificate, and V8 does not turn it into a hash table", async (t) => {
  const ca = await issueCa("ca");
  const { cert, key } = await issueCertificate(ca, "CN=kubelet");
  const request = Promise.withResolvers<RequestStream>();
  const listener = new SecureListener({ ...ca, clientCa: ca.cert }, DEFAULT_LIMITS, request.resolve);
  const port = await listener.listen("127.0.0.1", 0);
  const client = connect(`https://127.0.0.1:${port}`, { cert, key, rejectUnauthorized: false });
  t.teardown(() => Promise.all([client.destroy(), listener.destroyAll(), listener.stopAccepting()]));
  client.request({ ":path": "/" }).on("error", () => {});
  const socket = (await request.promise).socket as TLSSocket;
  const name = () => socket.getPeerCertificate().subject.CN;
  t.deepEqual([name(), name(), hasFastProperties(socket)], ["kubelet", "kubelet", true]);
});
