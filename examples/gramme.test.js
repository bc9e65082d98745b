// Tests gramme.js with the given nodes:
// node examples/gramme.test.js http://127.0.0.1:8081 http://127.0.0.1:8082
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { connect, ensure } from "./gramme.js";

const urls = process.argv.slice(2);
// One client for each node, to show that it does not matter which one is asked.
const nodes = urls.map((url) => connect([url]));
const [first, second, last] = [nodes[0], nodes[1 % nodes.length], nodes[nodes.length - 1]];

// A node learns of a bucket's new properties a moment later.
const allKnow = async (bucket, property, value) => {
  for (const node of nodes) {
    while ((await node("GET", `/v1/buckets/${bucket}`)).json[property] !== value) await pause(50);
  }
};

await ensure(first, "carts", { conflictPolicy: "merge" });
await ensure(first, "sessions", { ttlSeconds: 1800 });
await allKnow("carts", "conflictPolicy", "merge");
await allKnow("sessions", "ttlSeconds", 1800);
const bucket = `notes-${Date.now()}`;

// A write whose response is lost counts once, and a refusal after that does not make it a failure.
let refuses = false;
const lossy = createServer(async (request, response) => {
  if (refuses) return response.writeHead(403).end();
  const headers = { "Content-Type": "application/json", "Idempotency-Key": request.headers["idempotency-key"] };
  let body = "";
  for await (const chunk of request) body += chunk;
  await fetch(urls[0] + request.url, { method: request.method, headers, body });
  refuses = request.url.endsWith("refused");
  response.destroy();
}).listen(0, "127.0.0.1");
await once(lossy, "listening");
const lossyUrl = `http://127.0.0.1:${lossy.address().port}`;
const [counter, increment] = [`/v1/kv/carts/count-${Date.now()}`, { increment: { "/n": 1 } }];
await connect([lossyUrl, urls[urls.length - 1]])("PATCH", counter, increment);
assert.deepEqual((await last("GET", counter)).json, { n: 1 });
await assert.rejects(connect([lossyUrl])("PATCH", `${counter}-refused`, increment), { status: 403, outcome: "unknown" });
await assert.rejects(connect([lossyUrl])("PATCH", counter, increment), { status: 403, outcome: "failed" });
lossy.close();
lossy.closeAllConnections();

// A read shows whether the key's owners have confirmed it.
const cutOff = createServer((_, response) => response.writeHead(200, { "Gramme-Unconfirmed": "true" }).end());
await once(cutOff.listen(0, "127.0.0.1"), "listening");
assert.equal((await connect(`http://127.0.0.1:${cutOff.address().port}`)("GET", counter)).unconfirmed, true);
assert.equal((await last("GET", counter)).unconfirmed, false);
cutOff.close().closeAllConnections();

// A context replaces siblings, and a condition refuses a stale write.
const note = `/v1/kv/${bucket}/note`;
await Promise.all([first("PUT", note, "a"), second("PUT", note, "b")]);
const siblings = await last("GET", note);
assert.equal(siblings.status, 300);
await last("PUT", note, "ab", { context: siblings.context, ttl: 3599.5, metadata: { by: "ann" } });
const merged = await last("GET", note);
assert.deepEqual([merged.json, merged.metadata, merged.ttl > 3000], ["ab", { by: "ann" }, true]);
await last("PUT", note, "c", { ifMatch: merged.etag });
await assert.rejects(last("PUT", note, "d", { ifMatch: merged.etag }), { status: 412, outcome: "failed" });
await assert.rejects(last("PUT", note, "d", { ifmatch: merged.etag }), /unknown options: ifmatch/);

const lasting = `/v1/kv/sessions/lasting-${bucket}`;
await last("PUT", lasting, 1, { ttl: "never" });
const kept = await last("GET", lasting);
await last("PUT", lasting, 2, { context: kept.context, ttl: kept.ttl });
assert.equal((await last("GET", lasting)).ttl, "never");

// Bytes stay bytes, and what JSON would lose is refused.
const binary = `/v1/kv/${bucket}/binary`;
await connect(` ${urls.join("/, ")},`)("PUT", binary, Buffer.from([0, 0x89, 255]));
assert.deepEqual([...(await last("GET", binary)).bytes], [0, 0x89, 255]);
for (const lost of [NaN, 1n, new Map(), new Set(), new Date(NaN), Buffer.alloc(1), [undefined], () => {}]) {
  await assert.rejects(last("PUT", binary, { lost }), TypeError);
}

// Neither a malformed value nor a malformed request passes for a silent node.
const malformed = `/v1/kv/${bucket}/malformed`;
await last("PUT", malformed, new Blob(['{"x": NaN}'], { type: "application/json" }));
const { status, text, json } = await last("GET", malformed);
assert.deepEqual([status, text, json], [200, '{"x": NaN}', undefined]);
await assert.rejects(last("GET", malformed, { ifNoneMatch: "*" }), TypeError);
for (const key of ["a#b", "a/..", "%2E"]) await assert.rejects(last("DELETE", `/v1/kv/${bucket}/${key}`), TypeError);
for (const address of [undefined, [], "localhost:8080"]) assert.throws(() => connect(address), /Use http:/);
console.log("gramme.js works");
