// A program for the client 0.6.0, whose package is beside it. Never adapt it to a later client.
// Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import assert from "node:assert/strict";
import { promisify } from "node:util";
import type { SessionData } from "express-session";
import gramme, { ConditionFailedError } from "gramme-client";
import { GrammeSessionStore } from "gramme-client/express-session";
import { GrammeKeyvStore } from "gramme-client/keyv";
import Keyv from "keyv";

const runs = Number(process.argv[2]);
const client = gramme.connect(process.env.GRAMME_URL);
await client.ensure("npm-0.6", { consistency: "strong", records: true });
const bucket = client.bucket("npm-0.6");

const value = { big: 2n ** 70n, zero: -0, far: 1e300, text: "Tür/🔒" };
const bytes = client.bucket("npm-0.6", { format: "bytes" }).records("bytes");
if (runs > 0) {
  const found = await bucket.read("a/b");
  assert.deepEqual([found?.value, found?.metadata], [value, { run: `${runs - 1}` }]);
  assert.deepEqual(await bytes.get(Buffer.of(0xff)), Buffer.of(runs - 1, 0xff));
  await bucket.patch("a/b", { if: { "/big": { equals: value.big } }, remove: ["/big"] });
  await assert.rejects(bucket.put("a/b", 0, { ifAbsent: true }), ConditionFailedError);
}
await bucket.put("a/b", value, { metadata: { run: `${runs}` }, ttlSeconds: 3_600 });
await bytes.put(Buffer.of(0xff), Buffer.of(runs, 0xff));

await client.locks("npm-0.6").withLock("job", async (lock) => {
  const step = lock.token - Number(await bucket.get("token"));
  assert.ok(runs === 0 || (step > 0 && step < 100));
  assert.ok(await bucket.get("lock:job"));
  await client.transaction().holding(lock).put(bucket, "token", lock.token).commit({ signal: lock.lost });
});
const verdict = await client.rateLimiter("npm-0.6", { limit: 9, windowSeconds: 3_600 }).tryAcquire("ann");
assert.equal(verdict.remaining, 8 - runs);

const cache = new Keyv({ store: new GrammeKeyvStore({ client, bucket: "npm-0.6-cache", timeoutMillis: 10_000 }) });
for (const key of ["short", "long".repeat(500)]) {
  assert.equal((await cache.get(key)) ?? 0, runs);
  assert.ok(await cache.set(key, runs + 1, 3_600_000));
}

class Sessions extends GrammeSessionStore {
  override destroy(id: string, callback?: (error: unknown) => void): void {
    super.destroy(id, callback);
  }
}
const store = new Sessions({ client, bucket: "npm-0.6-sessions" });
const save = promisify(store.set).bind(store);
const fresh = () => ({ cookie: { originalMaxAge: 240_000 }, runs: 0 }) as unknown as SessionData;
if (runs === 0) await save("ann", fresh());
const session = (await promisify(store.load).call(store, "ann")) as SessionData & { runs: number };
assert.equal(session.runs++, runs);
await save("ann", session);
await promisify(store.touch).call(store, "ann", session);
await save("bob", fresh());
const all: Record<string, SessionData> = (await promisify(store.all).call(store)) ?? {};
assert.deepEqual(Object.keys(all).sort(), ["ann", "bob"]);
assert.equal(all.ann?.cookie.originalMaxAge, 240_000);
await promisify(store.destroy).call(store, "bob");
assert.equal(await promisify(store.length).call(store), 1);

await client.close();
