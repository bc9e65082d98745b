import assert from "node:assert/strict";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { connect } from "../src/index.js";
import { answering, fakeNode, forwarding, newBucket } from "./support.js";

const KEYS = Array.from({ length: 20 }, (_, index) => `k/${index}`);

test("many keys share a request, and read as they do alone", async (t) => {
  const proxy = await fakeNode(t, forwarding());
  const bucket = connect(proxy.url, { discovery: false }).bucket<number>(await newBucket(), { merge: (a, b) => a + b });
  await bucket.putAll(
    KEYS.slice(1).map((key) => [key, 1]),
    { metadata: { by: "ann" }, ttlSeconds: 600 },
  );
  await bucket.put("k/1", 2, { blind: true });
  const found = await bucket.lookupAll(KEYS);
  assert.ok(proxy.requests.length < KEYS.length, `${proxy.requests.length} requests`);
  assert.deepEqual(
    found.slice(0, 3).map(({ value }) => value),
    [undefined, 3, 1],
  );
  assert.deepEqual(found[2], await bucket.lookup("k/2"));
});

test("a put that fails in its batch is sent again with its idempotency key", async (t) => {
  let batch: { idempotencyKey: string }[] = [];
  const node = await fakeNode(t, async (response, request) => {
    node.handler = answering(204);
    batch = (await json(request)) as typeof batch;
    response.end(JSON.stringify(batch.map((_, index) => ({ status: index === 3 ? 503 : 204 }))));
  });
  await connect(node.url)
    .bucket("b")
    .putAll(KEYS.map((key) => [key, 1]));
  assert.deepEqual(
    node.requests.slice(1).map(({ headers }) => headers["idempotency-key"]),
    [batch[3]?.idempotencyKey],
  );
});
