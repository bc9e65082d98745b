import assert from "node:assert/strict";
import dns from "node:dns";
import { once } from "node:events";
import { createServer } from "node:http";
import type { LookupFunction } from "node:net";
import { test } from "node:test";
import { connect } from "../src/index.js";
import { HostAddresses } from "../src/transport/host-addresses.js";
import { answering, concurrently, fakeNode } from "./support.js";

test("an address is gone only after lookups have lacked it for ten seconds", () => {
  const addresses = new HostAddresses();
  const answers = ["a", "b", "a", "b", "b", "b"];
  const isGone = answers.map((address, index) => {
    addresses.record([address], 5_000 * index);
    return addresses.isGone("a");
  });
  assert.deepEqual(isGone, [false, false, false, false, false, true]);
});

test("connections outlast answers that have only some addresses", async (test) => {
  const node = await fakeNode(test, answering(200, 1));
  const second = createServer((request, response) => {
    node.requests.push(request);
    response.end("1");
  });
  try {
    await once(second.listen(Number(new URL(node.url).port), "127.0.0.2"), "listening");
  } catch {
    return test.skip("needs the loopback address 127.0.0.2");
  }
  test.after(() => second.close().closeAllConnections());
  let lookups = 0;
  const lookup: LookupFunction = (_host, _options, done) =>
    setImmediate(() => done(null, [{ address: `127.0.0.${1 + (lookups++ % 2)}`, family: 4 }]));
  test.mock.method(dns, "lookup", lookup);
  const client = connect(node.url.replace("127.0.0.1", "store.test"), { discovery: false, timeoutMillis: 60_000 });
  for (let round = 0; round < 5; round++) await concurrently(4, () => client.bucket("b").get("k"));
  assert.equal(new Set(node.requests.map(({ socket }) => socket)).size, 4);
});
