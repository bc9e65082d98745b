// A program for the client 0.7.0, whose package is beside it. Never adapt it to a later client.
// Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import assert from "node:assert/strict";
import type { SessionData } from "express-session";
import gramme, { ConditionFailedError } from "gramme-client";
import { GrammeSessionStore } from "gramme-client/express-session";
import { GrammeKeyvStore } from "gramme-client/keyv";
import Keyv from "keyv";

const runs = Number(process.argv[2]);
const client = gramme.connect(process.env.GRAMME_URL);
await client.ensure("npm-0.7", { consistency: "strong", records: true });
const bucket = client.bucket("npm-0.7");

const value = { big: 2n ** 70n, zero: -0, far: 1e300, text: "Tür/🔒" };
const bytes = client.bucket("npm-0.7", { format: "bytes" }).records("bytes");
if (runs > 0) {
  const found = await bucket.read("a/b");
  assert.deepEqual([found?.value, found?.metadata], [value, { run: `${runs - 1}` }]);
  assert.deepEqual(await bytes.get(Buffer.of(0xff)), Buffer.of(runs - 1, 0xff));
  await bucket.patch("a/b", { if: { "/big": { equals: value.big } }, remove: ["/big"] });
  await assert.rejects(bucket.put("a/b", 0, { ifAbsent: true }), ConditionFailedError);
}
await bucket.put("a/b", value, { metadata: { run: `${runs}` }, ttlSeconds: 3_600 });
await bytes.put(Buffer.of(0xff), Buffer.of(runs, 0xff));

await client.locks("npm-0.7").withLock("job", async (lock) => {
  lock.unref();
  const step = lock.token - Number(await bucket.get("token"));
  assert.ok(runs === 0 || (step > 0 && step < 100));
  assert.ok(await bucket.get("lock:job"));
  await client.transaction().holding(lock).put(bucket, "token", lock.token).commit({ signal: lock.lost });
});
const verdict = await client.rateLimiter("npm-0.7", { limit: 9, windowSeconds: 3_600 }).tryAcquire("ann");
assert.equal(verdict.remaining, 8 - runs);

const cache = new Keyv({ store: new GrammeKeyvStore({ client, bucket: "npm-0.7-cache", timeoutMillis: 10_000 }) });
for (const key of ["short", "long".repeat(500)]) {
  assert.equal((await cache.get(key)) ?? 0, runs);
  assert.ok(await cache.set(key, runs + 1, 3_600_000));
}

const store = new GrammeSessionStore({ client, bucket: "npm-0.7-sessions" });
const fresh = () => ({ cookie: { originalMaxAge: 240_000 }, runs: 0 }) as unknown as SessionData;
if (runs === 0) await store.set("ann", fresh());
const session = (await store.get("ann")) as SessionData & { runs: number };
assert.equal(session.runs++, runs);
assert.deepEqual(session.cookie, fresh().cookie);
await store.set("ann", session);
await store.touch("ann", session);
await store.set("bob", fresh());
const all = (await store.all()) ?? [];
assert.deepEqual(all.map((each) => each.id).sort(), ["ann", "bob"]);
await store.destroy("bob");
assert.deepEqual(await store.ids(), ["ann"]);

await client.close();
