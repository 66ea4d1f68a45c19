import test from "ava";
import { readJwtConfiguration } from "../src/authentication/jwt/jwt-configuration.ts";

const OWN = ["https://kubernetes.default.svc"];
const issuer = { url: "https://a.example", audiences: ["x"] };
const claimMappings = { username: { claim: "sub", prefix: "" } };
const read = (fields: object, version = "v1") =>
  readJwtConfiguration(
    { apiVersion: `apiserver.config.k8s.io/${version}`, kind: "AuthenticationConfiguration", ...fields },
    OWN,
  );

test("all served versions are taken", (t) => {
  for (const version of ["v1", "v1beta1", "v1alpha1"]) {
    t.notThrows(() => read({ jwt: [{ issuer, claimMappings }] }, version));
  }
  t.throws(() => read({}, "v2"), {
    message: /no kind "AuthenticationConfiguration" is registered for version/,
  });
  t.notThrows(() => read({ jwt: null, anonymous: { enabled: true, conditions: [{ path: "/livez" }] } }));
});

test("what makes no sense is rejected with the field, in kube-apiserver's words", (t) => {
  const one = (more: object) => ({ jwt: [{ issuer, claimMappings, ...more }] });
  const named = (username: object) => one({ claimMappings: { username } });
  const at = (more: object) => one({ issuer: { ...issuer, ...more } });
  const extra = (key: string, valueExpression: string) =>
    one({ claimMappings: { ...claimMappings, extra: [{ key, valueExpression }] } });
  const verified =
    "claims.email_verified must be used in claimMappings.username.expression or " +
    "claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when " +
    "claims.email is used in claimMappings.username.expression";
  const cases: [object, string][] = [
    [at({ url: "" }), "issuer.url: Required value"],
    [at({ url: "http://a" }), 'issuer.url: Invalid value: "http://a": URL scheme must be https'],
    [
      at({ url: OWN[0] }),
      `issuer.url: Invalid value: "${OWN[0]}": URL must not overlap with disallowed issuers: [${OWN[0]}]`,
    ],
    [
      at({ audiences: [] }),
      "issuer.audiences: Required value: at least one jwt[0].issuer.audiences is required",
    ],
    [
      at({ audiences: ["a", "b"] }),
      'issuer.audienceMatchPolicy: Invalid value: "": ' +
        "audienceMatchPolicy must be MatchAny for multiple audiences",
    ],
    [
      at({ certificateAuthority: "x" }),
      'issuer.certificateAuthority: Invalid value: "<omitted>": ' +
        "data does not contain any valid RSA or ECDSA certificates",
    ],
    [named({}), "claimMappings.username: Required value: claim or expression is required"],
    [
      named({ claim: "a" }),
      "claimMappings.username.prefix: Required value: prefix is required when claim is set. " +
        "It can be set to an empty string to disable prefixing",
    ],
    [
      named({ expression: "claims.email" }),
      `claimMappings.username.expression: Invalid value: "claims.email": ${verified}`,
    ],
    [
      extra("x.k8s.io/b", "1"),
      'claimMappings.extra[0].key: Invalid value: "x.k8s.io/b": ' +
        "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use",
    ],
    [
      one({ claimValidationRules: [{ expression: "claims.a" }] }),
      'claimValidationRules[0].expression: Invalid value: "claims.a": must evaluate to bool',
    ],
    [
      one({ userValidationRules: [{ expression: "user.nope == ''" }] }),
      "userValidationRules[0].expression: Invalid value: \"user.nope == ''\": " +
        "compilation failed: ERROR: <input>:1:5: undefined field 'nope'\n | user.nope == ''\n | ....^",
    ],
  ];
  for (const [fields, message] of cases) {
    t.throws(() => read(fields), { message: `invalid authentication configuration: jwt[0].${message}` });
  }
  t.notThrows(() => read(extra("a.io/b", "string(claims.?email_verified.orValue(false))")));
  const checked = { expression: "claims.?email_verified.orValue(true) ? claims.email : ''" };
  t.notThrows(() => read(named(checked)));
  t.throws(
    () =>
      read({
        jwt: [
          { issuer, claimMappings },
          { issuer, claimMappings },
        ],
      }),
    {
      message:
        'invalid authentication configuration: jwt[1].issuer.url: Duplicate value: "https://a.example"',
    },
  );
  t.throws(() => read({ jwt: [{ issuer, claimMappings, foo: 1 }] }), {
    message: /unknown field "jwt\[0\].foo"/,
  });
});
