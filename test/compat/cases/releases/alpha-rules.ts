/** What only some releases serve, with all gates and API versions: shards, and a bare key in a certificate request. */
import { cases } from "../../src/cases.ts";

const [LOW, MIDDLE, END] = ["'0x0000000000000000'", "'0x8000000000000000'", "'0x10000000000000000'"];
const range = (start: string, end: string, key = "namespace") => `shardRange(object.metadata.${key}, ${start}, ${end})`;
/** Public keys with their signature of the pod UID "1". */
const KEYS = {
  ed25519: {"pkixPublicKey":"MCowBQYDK2VwAyEAsFfT2FPNzHPJstFSdc6CaN9S+g0B4G66oEmDFcMDs7o=","proofOfPossession":"LriZjUrKGNy6S2T90TqPJrTH65om+Sj0H4ITEsfkh0YhVDi4Ve0fIVcXto+OOCZIt7If3OPOGClGbuGs7DbFCg=="},
  p256: {"pkixPublicKey":"MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEdOXGuV+c89oOxt9bt2sKt1japp4YTeUZ7UENBNp1dx5l39uu8+FVG0E3A7adIZec+1qxzutFT2amNayO4ZrqnA==","proofOfPossession":"MEYCIQDxsBncCcdM32wt7KbQDRc3kZkKexjYAY05LPMzJTTsoQIhAPf2//Spv9s8b0JAX7om4Ze0LyhJ672ZNjlwvR/6KBhq"},
  p224: {"pkixPublicKey":"ME4wEAYHKoZIzj0CAQYFK4EEACEDOgAEcvOGOetBb9FGxvZ/myyG/QSIlHjps1bwEyBPIfG9OYUdsv0G/HUP3bgA2iSvvOdHXfoXewQXiQI=","proofOfPossession":"MD0CHE6i7RBSOOAttAqxFyqzRyKj1I6Ft6kfVvkBjYYCHQCqmjD8KpA2NsoUKztlRpxMFpxuEZ6DjeZzMnW0"},
  rsa: {"pkixPublicKey":"MIIBojANBgkqhkiG9w0BAQEFAAOCAY8AMIIBigKCAYEA2fwA4VKl/pV4hqGGfoNcMeJS0Bh9szjG5DyWIrDk4IoMc8q1mdHsLIIzvp3+VxEYymAMzN2SciVsC91Tug6omG6QuvDSY456AT4A64McFiqV/wHh9JnzHkVgL4QYyjc07Cwtf2+dGvSCuyiqtzDkhtDK+grw0xssuajdLaKkoJvdUHw4N7L96wUzhSmVK1MyVakC6dJjSRgMmeOGvI/lTcVHZXADkW3mK/7/qsdCDqTDUnbnxeLMnMGEodbs1LPQO4FNK4Bry4AVC/kGr9N/GliEbGf5UwTq4+LjvSZJbIK3P1HZG6Cgc27oUoTFPAiC9htpDq550nu+12yNuVTBuJBaU/vvVx+QQFtJquHEl+yorQ5GYtohmbPBXMHyLit1Ih9zTKF2O4ZQJ3Q7H4X+Hpf/ISfnMiKTikjDTDvvhj/qygaaodOsAnZeQp5P1MdBR8u+jjVkKyuN11HF26hKQxeTwTt/oJOcHWjhYk9xMhaA3KbF/KYmpJjI78W3pPOfAgMBAAE=","proofOfPossession":"lpMiP4aYs0x35VuQW8nnqi/fgJU2pngFzrR3WSy91YipQFFagD6eajCO6fLYpHLm+uQKooGYZdL0wbPVQJFKbECVmwoSMad9l9gpixt7+lSUIFvyX0St6Gdi//gZpadkN1DL51Rmhh/3m3hzB/U+3JDCnrVWStYa0s03GWOtg0EvZu/hBsCKN1rfJL2FT0mfROuukKAshvFxSFeWIPUNqknQaZ9uU/9ml5ap220ya0EtsXB/DJxm54vLn4yPhsh0suTEuzD7pAckfwVO4T5BgvWLNO3nA0J0DeMacxyWD2mRgK10VO2nyc/UoDwn4NmI4T65ewFyzoqFclhPjcwCMPDCV+I6WqEp703EPl+vmd0FL6FLWFO+IIclikh4P5ynOaVDDOlFuiqEJEBaeyW4vAkzuA5VNrbuPPi3W92z80faBV+sdA1IOF2DEkvNJEdr9JHOcugUTpB7rMG1lshM+SjIw+zzZyysYdHp0qzhyQasQAhHQXP4pRUy89zaiey/"},
};

export default cases({ alpha: true }, (c) => {
  for (const selector of [range(LOW, MIDDLE), range(MIDDLE, END), `(${range(LOW, MIDDLE)})||${range(MIDDLE, END).replaceAll("'", '"')}`, range(LOW, END, "uid"), " ", "(", "true", "f()", "shardRange(1)",
    range(LOW, END, "name"), range(MIDDLE, LOW), range("'0xff'", END), range("0", END), range(LOW, "'0x20000000000000000'"), `${range(LOW, MIDDLE)} || ${range(MIDDLE, END, "uid")}`]) {
    c.request(`shard ${selector}`, `GET /api/v1/namespaces/{ns}/serviceaccounts?shardSelector=${encodeURIComponent(selector)}`, undefined, { only: ["metadata.shardInfo", "items[*].metadata.name"] });
  }
  const spec = { signerName: "example.com/a", podName: "p", podUID: "1", serviceAccountName: "s", serviceAccountUID: "2", nodeName: "n", nodeUID: "3", ...KEYS.ed25519 };
  const request = c.kind({ apiVersion: "certificates.k8s.io/v1beta1", kind: "PodCertificateRequest", spec });
  const x = request.at("spec");
  for (const [name, key] of Object.entries(KEYS)) x.create(name, key);
  for (const changes of [{ podUID: "2" }, { pkixPublicKey: "AAAA" }, { proofOfPossession: undefined }]) x.create("", changes);
  x.update("another key", KEYS.p256);
  request.update("a label", { "metadata.labels": { a: "b" } });
  request.apply("apply", { "": request.base });
  for (const podUID of ["1", "2"]) {
    const body = { apiVersion: "certificates.k8s.io/v1alpha1", kind: "PodCertificateRequest", metadata: { name: "alpha" }, spec: { ...spec, podUID } };
    c.request(`v1alpha1 of pod ${podUID}`, "POST /apis/certificates.k8s.io/v1alpha1/namespaces/{ns}/podcertificaterequests?dryRun=All", body);
  }
});
