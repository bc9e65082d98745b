// Tests the examples with the given nodes:
// node examples/examples.test.js http://127.0.0.1:8081 http://127.0.0.1:8082
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { cartOf, setUpCarts } from "./cart.js";
import { keepCopy, setUpStream } from "./copy.js";
import { connect, ensure } from "./gramme.js";
import { dueIn, ordersOf, setUpOrders } from "./orders.js";
import { sessionsAt, setUp } from "./sessions.js";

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

await setUpCarts(first);
await allKnow("carts", "conflictPolicy", "merge");
const user = `anna ${Date.now()}`;
const [one, other] = [cartOf(first, user), cartOf(second, user)];
const products = async (node) => (await cartOf(node, user).items()).sort();
assert.deepEqual(await products(last), []);
await one.add("milk");
await Promise.all([one.add("bread"), other.add("tea")]);
assert.deepEqual(await products(last), ["bread", "milk", "tea"], "no item is lost");
await Promise.all([one.remove("milk"), other.add("eggs")]);
assert.deepEqual(await products(last), ["bread", "eggs", "tea"], "a removed item is gone");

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

// A session can be used at any node, and a logout ends it at all of them.
await setUp(first);
await allKnow("sessions", "ttlSeconds", 1800);
const id = await sessionsAt(first).login("anna");
const expires = async () => Date.parse((await last("GET", `/v1/kv/sessions/${id}`)).headers.get("Gramme-Expires"));
const before = await expires();
assert.deepEqual(await sessionsAt(second).resume(id), { user: "anna" });
assert.ok((await expires()) > before, "a request renews the session");
await Promise.all([sessionsAt(first).resume(id), sessionsAt(second).logout(id), sessionsAt(last).resume(id)]);
for (const node of nodes) {
  assert.equal(await sessionsAt(node).resume(id), null, "requests in flight do not undo a logout");
}

// Orders come newest first at any node, also over several pages.
await setUpOrders(first);
await allKnow("orders", "records", true);
const ids = async (node, range) => {
  const found = [];
  for await (const order of ordersOf(node, user).newestFirst({ ...range, pageSize: 2 })) found.push(order.id);
  return found;
};
const days = { 1: "2019-05-05", 2: "2026-01-01", 3: "2026-02-01", 4: "2026-02-01", 5: "2026-07-01" };
await Promise.all(
  Object.entries(days).map(([id, day]) => ordersOf(nodes[id % nodes.length], user).place({ id }, new Date(day))),
);
assert.deepEqual(await ids(last), ["5", "4", "3", "2", "1"]);
const halfYear = { from: new Date("2026-01-01"), to: new Date("2026-07-01") };
assert.deepEqual(await ids(second, halfYear), ["4", "3", "2"], "from is included, and to is not");
const progress = await ordersOf(first, user).forgetBefore(new Date("2020-01-01"));
while ((await first("GET", progress)).json.state === "running") await pause(50);
assert.deepEqual(await ids(last), ["5", "4", "3", "2"], "old orders are gone");

const city = `Rome of ${user}`;
const deliver = (customer, id, due) => ordersOf(first, customer).place({ id, address: { city }, due }, new Date(0));
await Promise.all([deliver("ann", 6, "2026-03-05"), deliver("bob", 7, "2026-03-01"), deliver("bob", 8, "2026-04-01")]);
// The index is built in the background, and follows each write a moment later.
let due = [];
for (let tries = 0; due.length < 2 && tries < 300; tries++) {
  await pause(100);
  if ((await fetch(`${urls[urls.length - 1]}/v1/kv/orders?index=due&equals=none`)).status === 503) continue;
  due = [];
  for await (const order of dueIn(last, city, "2026-04")) due.push(order.id);
}
assert.deepEqual(due, [7, 6]);

// A copy gets the values from before it began, and follows later writes at any node.
const bucket = `copied-${Date.now()}`;
const write = (node, key, method, body) => node(method, `/v1/kv/${bucket}/${key}`, body);
await Promise.all([write(first, "old", "PUT", 1), write(first, "gone", "PUT", 2)]);
await ensure(first, bucket, { changes: "keys", shards: 3, records: true });
await setUpStream(first, bucket);
const [copy, stop] = [new Map(), new AbortController()];
const copying = keepCopy(connect(urls), bucket, copy, stop.signal);
const copyBecomes = async (expected) => {
  for (let tries = 0; !isDeepStrictEqual(Object.fromEntries(copy), expected) && tries < 600; tries++) await pause(50);
  assert.deepEqual(Object.fromEntries(copy), expected);
};
await copyBecomes({ old: ["1"], gone: ["2"] });
await Promise.all([write(second, "new", "PUT", 3), write(second, "gone", "DELETE")]);
await copyBecomes({ old: ["1"], new: ["3"] });
await Promise.all([write(first, "old/1", "PUT", 4), first("PUT", `/v1/kv/${bucket}/brief`, 5, { ttl: 3600 })]);
await copyBecomes({ old: ["1"], "old\t1": ["4"], new: ["3"], brief: ["5"] });
const { context } = await first("GET", `/v1/kv/${bucket}/brief`);
await first("PUT", `/v1/kv/${bucket}/brief`, 6, { context, ttl: 1 });
await copyBecomes({ old: ["1"], "old\t1": ["4"], new: ["3"] });
stop.abort();
await copying;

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
console.log("all examples work");
