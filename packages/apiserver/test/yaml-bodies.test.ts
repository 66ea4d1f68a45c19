import { CONFIG_MAPS } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();
const YAML = { "content-type": "application/yaml" };
const DRY = `${CONFIG_MAPS}?dryRun=All`;

test("text is UTF-8 or says otherwise by its mark, and any line end will do", async (t) => {
  const { admin } = t.context;
  const text = "metadata: {name: a}\ndata:\n  k: café\n";
  const utf16 = Buffer.from(`\ufeff${text}`, "utf16le");
  const bodies = {
    "UTF-8": text,
    "UTF-8 with a mark": `\ufeff${text}`,
    "UTF-16, little end first": utf16,
    "UTF-16, big end first": Buffer.from(utf16).swap16(),
    CR: text.replaceAll("\n", "\r"),
    CRLF: text.replaceAll("\n", "\r\n"),
  };
  for (const [what, body] of Object.entries(bodies)) {
    const answer = await admin.post(DRY, body, YAML);
    t.is(answer.json.data?.k, "café", what);
  }
  const json = await admin.post(DRY, `\ufeff{"metadata":{"name":"a"}}`);
  t.is(json.status, 201, "JSON with a mark");
  const latin = await admin.post(DRY, Buffer.from(text, "latin1"), YAML);
  t.is(latin.status, 400);
  t.regex(latin.json.message, /the body is no utf-8 text: save it as UTF-8/);
  const control = await admin.post(DRY, "metadata: {name: a}\ndata: {k: '\u0001'}\n", YAML);
  t.regex(control.json.message, /control characters are not allowed/);
  const escaped = await admin.post(DRY, 'metadata: {name: a}\ndata: {k: "\\x01"}\n', YAML);
  t.is(escaped.json.data.k, "\u0001");
});

test("a body is one document, whatever empty ones stand around it", async (t) => {
  const { admin } = t.context;
  const one = "---\nmetadata: {name: a}\n---\n";
  t.is((await admin.post(DRY, one, YAML)).status, 201);
  const two = await admin.post(DRY, `${one}metadata: {name: b}\n`, YAML);
  t.is(two.status, 400);
  t.regex(two.json.message, /several documents: send each in a request of its own/);
});

test("a key that stands twice is warned of line by line, or rejected", async (t) => {
  const { admin } = t.context;
  const body = "metadata: {name: a}\ndata:\n  k: one\n  k: two\n  l: one\n  l: two\n";
  const warned = await admin.post(DRY, body, YAML);
  t.is(warned.json.data.k, "two");
  const lines = [4, 6].map((line, at) => `299 - "line ${line}: key \\"${"kl"[at]}\\" already set in map"`);
  t.is(warned.headers["warning"], lines.join(", "));
  t.is((await admin.post(`${DRY}&fieldValidation=Strict`, body, YAML)).status, 400);
});
