import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { connect } from "../src/index.js";
import { answering, fakeNode } from "./support.js";

const SECRET = "s".repeat(32);

test("addresses may have commas, spaces, a path and a password", async (t) => {
  const node = await fakeNode(t, answering(200, 1));
  await connect(` ${node.url.replace("http://", "HTTP://ann:a,b%2F@")}/store/ ,`)
    .bucket("b")
    .get("k");
  assert.match(node.requests[0]?.url ?? "", /^\/store\/v1\/kv\/b\/k\?/);
  assert.equal(node.requests[0]?.headers.authorization, `Basic ${btoa("ann:a,b/")}`);
});

test("a setting that would be ignored or misread is refused", () => {
  const url = "http://127.0.0.1:1";
  assert.throws(() => connect(undefined), /no URL/);
  for (const invalid of ["localhost:8080", `${url} ${url}`, `${url}?w=3`, "http://::1:8080"]) {
    assert.throws(() => connect(invalid), /invalid URL/);
  }
  assert.throws(() => connect("http://ann:12/secret@localhost"), /invalid URL 'http:\/\/localhost'/);
  assert.throws(() => connect(url, { timeout: 5 } as object), /unknown option timeout/);
  assert.throws(() => connect(url, { timeoutMillis: 2 ** 31 }), /timeoutMillis must/);
  assert.throws(() => connect(url, { ca: "ca.crt" }), /Write https/);
  assert.throws(() => connect(url, { key: `/not-mounted/${SECRET}` }), /no key file \/not-mounted/);
});

test("a key file may come from Windows", async (t) => {
  const [node, directory] = [await fakeNode(t, answering(200, 1)), mkdtempSync(join(tmpdir(), "gramme-"))];
  t.after(() => rmSync(directory, { recursive: true }));
  for (const encoding of ["utf8", "utf16le"] as const) {
    writeFileSync(join(directory, "key"), `\uFEFF${SECRET}\r\n`, encoding);
    await connect(node.url, { key: join(directory, "key") })
      .bucket("b")
      .get("k");
    assert.equal(node.requests.pop()?.headers.authorization, `Bearer ${SECRET}`);
  }
});

test("a write that would lose a value or a condition is not sent", async (t) => {
  const node = await fakeNode(t, answering(204));
  const bucket = connect(node.url).bucket("b");
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const lossy = [
    NaN,
    Infinity,
    5n,
    new Date(),
    new Map(),
    Buffer.alloc(1),
    new (class User {})(),
    [undefined],
    cycle,
    () => 1,
  ];
  for (const field of lossy) await assert.rejects(bucket.put("k", { field }), /^TypeError: value\.field/);
  const options = [{ ifmatch: "*" }, { ifMatch: undefined }, { ttlSeconds: 0 }, { metadata: { By: "ann" } }, 60];
  for (const each of options) await assert.rejects(bucket.put("k", 1, each as object), TypeError);
  for (const key of ["", "\ud800", undefined]) await assert.rejects(bucket.delete(key as string), TypeError);
  await assert.rejects(bucket.patch("k", { if: { "/n": { equals: undefined } }, remove: ["/n"] }), TypeError);
  await assert.rejects(bucket.records("k").deleteAll({ from: "a", to: undefined }), TypeError);
  assert.deepEqual(node.requests, []);
});
