import test from "ava";
import { addAuthenticationInfo, authenticationInfoObject } from "../src/bootstrap/authentication-info.ts";

const block = (type: string, body: string) => `-----BEGIN ${type}-----\n${body}\n-----END ${type}-----\n`;

test("a CA is published once however it is wrapped, and without the key beside it", (t) => {
  const ca = block("CERTIFICATE", "AAAABBBB");
  const configMap = authenticationInfoObject({ clientAuthority: block("PRIVATE KEY", "CCCC") + ca });
  t.deepEqual(configMap["data"], { "client-ca-file": ca });
  t.false(addAuthenticationInfo(configMap, { clientAuthority: block("CERTIFICATE", "AAAA\r\nBBBB") }));
});
