// Tests the examples with the given nodes:
// node examples/examples.test.js http://127.0.0.1:8081 http://127.0.0.1:8082
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { cartOf, setUpCarts } from "./cart.js";
import { dueIn, ordersOf, setUpOrders } from "./orders.js";
import { sessionsAt, setUp } from "./sessions.js";

const nodes = process.argv.slice(2);
const [first, second, last] = [nodes[0], nodes[1 % nodes.length], nodes[nodes.length - 1]];

// A busy node answers 503, with the idempotency key for a retry.
const real = globalThis.fetch;
const fetchWithRetries = async (url, options = {}, tries = 1) => {
  const answer = await real(url, options);
  if (answer.status < 500 || tries === 20) return answer;
  await pause(200);
  const key = answer.headers.get("Idempotency-Key");
  const headers = key ? { ...options.headers, "Idempotency-Key": key } : options.headers;
  return fetchWithRetries(url, { ...options, headers }, tries + 1);
};
globalThis.fetch = fetchWithRetries;

// A node learns of a bucket's new properties a moment later.
const allKnow = async (bucket, property, value) => {
  for (const node of nodes) {
    while ((await (await fetch(`${node}/v1/buckets/${bucket}`)).json())[property] !== value) await pause(50);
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

// A session can be used at any node, and a logout ends it at all of them.
await setUp(first);
await allKnow("sessions", "ttlSeconds", 1800);
const id = await sessionsAt(first).login("anna");
const expires = async () => Date.parse((await fetch(`${last}/v1/kv/sessions/${id}`)).headers.get("Gramme-Expires"));
const before = await expires();
assert.deepEqual(await sessionsAt(second).resume(id), { user: "anna" });
assert.ok((await expires()) > before, "a request renews the session");
await Promise.all([sessionsAt(first).resume(id), sessionsAt(second).logout(id), sessionsAt(last).resume(id)]);
for (const node of nodes) {
  assert.equal(await sessionsAt(node).resume(id), null, "requests under way do not undo a logout");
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
while ((await (await fetch(progress)).json()).state === "running") await pause(50);
assert.deepEqual(await ids(last), ["5", "4", "3", "2"], "old orders are gone");

const city = `Rome of ${user}`;
const deliver = (customer, id, due) => ordersOf(first, customer).place({ id, address: { city }, due }, new Date(0));
await Promise.all([deliver("ann", 6, "2026-03-05"), deliver("bob", 7, "2026-03-01"), deliver("bob", 8, "2026-04-01")]);
// The index is built in the background, and follows each write a moment later.
let due = [];
for (let tries = 0; due.length < 2 && tries < 300; tries++) {
  await pause(100);
  if ((await real(`${last}/v1/kv/orders?index=due&equals=none`)).status === 503) continue;
  due = [];
  for await (const order of dueIn(last, city, "2026-04")) due.push(order.id);
}
assert.deepEqual(due, [7, 6]);
console.log("all examples work");
