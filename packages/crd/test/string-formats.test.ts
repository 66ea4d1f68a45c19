import test from "ava";
import { findFormat } from "../src/string-formats.ts";

test("string formats accept what fits them, and nothing else", (t) => {
  const right = {
    "date-time": "2026-12-18T01:02:03.5Z",
    date: "2024-02-29",
    duration: "1h30m",
    email: "Jane <jane@example.com>",
    hostname: "a.example.com",
    ipv4: "10.0.0.1",
    ipv6: "::1",
    cidr: "10.0.0.0/8",
    mac: "00:00:5e:00:53:01",
    uri: "https://example.com/a?b",
    uuid4: "9b1deb4d-3b7d-4bad-9bdd-2b0d7b3dcb6d",
    byte: "YQ==",
    isbn: "978-0321751041",
    "k8s-short-name": "a-b",
  };
  const wrong = {
    "date-time": "2026-12-18 01:02",
    date: "2023-02-29",
    duration: "long",
    email: "jane",
    hostname: "-a.example.com",
    ipv4: "10.0.0",
    ipv6: "10.0.0.1",
    cidr: "10.0.0.0",
    mac: "00:00",
    uri: "not a uri",
    uuid4: "9b1deb4d-3b7d-5bad-9bdd-2b0d7b3dcb6d",
    byte: "YQ=",
    isbn: "978-0321751042",
    "k8s-short-name": "A",
  };
  for (const [name, text] of Object.entries(right)) t.true(findFormat(name)?.(text), `${name} ${text}`);
  for (const [name, text] of Object.entries(wrong)) t.false(findFormat(name)?.(text), `${name} ${text}`);
  t.is(findFormat("strange"), undefined);
});
