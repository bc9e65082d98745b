// A program for the client 1.0.0. Adapt it to a later client only for a step on the upgrade page.
// Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import type { SessionData } from "express-session";
import gramme, { ConditionFailedError, type Lookup, sortableTime } from "gramme-client";
import { GrammeSessionStore } from "gramme-client/express-session";
import { GrammeKeyvStore } from "gramme-client/keyv";
import Keyv from "keyv";

type Session = SessionData & { runs: number };

const runs = Number(process.argv[2]);
const client = gramme.connect(process.env.GRAMME_URL);
await client.ensure("npm-1.0", { consistency: "strong", records: true });
const bucket = client.bucket("npm-1.0");

const value = { big: 2n ** 70n, zero: -0, far: 1e300, text: "Tür/🔒" };
const bytes = client.bucket("npm-1.0", { format: "bytes" }).records("bytes");
if (runs > 0) {
  const found = await bucket.read("a/b");
  assert.deepEqual([found?.value, found?.metadata], [value, { run: `${runs - 1}` }]);
  assert.deepEqual(await bytes.get(Buffer.of(0xff)), Buffer.of(runs - 1, 0xff));
  await bucket.patch("a/b", { if: { "/big": { equals: value.big } }, remove: ["/big"] });
  await assert.rejects(bucket.put("a/b", 0, { ifAbsent: true }), ConditionFailedError);
}
await bucket.put("a/b", value, { metadata: { run: `${runs}` }, ttlSeconds: 3_600 });
await bytes.put(Buffer.of(0xff), Buffer.of(runs, 0xff));

const closes = "2026-03-01T13:30:00+01:00";
if (runs === 0) await bucket.put("rome", { closes, bids: 0 });
// As text, 13:30 would be later.
const now = new Date("2026-03-01T13:00:00Z");
await bucket.patch("rome", { if: { "/closes": { lessThan: now } }, increment: { "/bids": 1 } });
await assert.rejects(
  bucket.patch("rome", { if: { "/closes": { greaterThan: now } }, increment: { "/bids": 1 } }),
  ConditionFailedError,
);

const found: Lookup<unknown>[] = await bucket.lookupAll(["rome", "sortable"]);
assert.deepEqual(
  found.map(({ value }) => value),
  [{ closes, bids: runs + 1 }, runs > 0 ? "2026-03-01T12:30:00.000000000Z" : undefined],
);
await bucket.put("sortable", sortableTime(new Date(closes)));
const { stored, unconfirmed } = await bucket.lookup("none");
assert.deepEqual([stored, unconfirmed], [undefined, false]);

// Every run sends these writes, which must act once.
const count = { increment: { "/count": 1 } };
assert.deepEqual(await bucket.patchAndGet("once", count, { idempotencyKey: "order-17" }), { count: 1 });
await client.transaction().patch(bucket, "sold", count).commit({ idempotencyKey: "npm-1.0-18" });
assert.deepEqual(await bucket.get("sold"), { count: 1 });

const hoursLeft = async () => Math.round((Number((await bucket.read("visits"))?.expires) - Date.now()) / 3_600_000);
await bucket.patch("visits", count, { ttlSeconds: 3_600, ttlMode: "set" });
assert.equal(await hoursLeft(), 1);
await bucket.patch("visits", count, { ttlSeconds: 10_800, ttlMode: "extend" });
assert.equal(await hoursLeft(), 3);
assert.deepEqual(await bucket.patchAndGet("visits", count, { ttlSeconds: "never" }), { count: 3 * (runs + 1) });
assert.equal((await bucket.read("visits"))?.expires, undefined);

// The cursor of a page is valid for the other client.
const hours = bucket.records("hours");
for (const hour of ["09", "10", "11"]) await hours.put(hour, Number(hour));
const morning = { through: "10", pageSize: 1 };
const firstCursor = async () => (await Array.fromAsync(hours.list(morning).pages()))[0]?.next;
const after = String((await bucket.get("cursor")) ?? (await firstCursor()));
assert.deepEqual(await Array.fromAsync(hours.list({ ...morning, after }), (entry) => entry.value), [10]);
await bucket.put("cursor", await firstCursor());

await client.locks("npm-1.0").withLock("job", async (lock) => {
  lock.unref();
  assert.ok(runs === 0 || lock.token > Number(await bucket.get("token")));
  assert.ok(await bucket.get("lock:job"));
  await client.transaction().holding(lock).put(bucket, "token", lock.token).commit({ signal: lock.lost });
});
const verdict = await client.rateLimiter("npm-1.0", { limit: 9, windowSeconds: 3_600 }).tryAcquire("ann");
assert.equal(verdict.remaining, 8 - runs);

const cache = new Keyv({ store: new GrammeKeyvStore({ client, bucket: "npm-1.0-cache", timeoutMillis: 10_000 }) });
for (const key of ["short", "long".repeat(500)]) {
  assert.equal((await cache.get(key)) ?? 0, runs);
  assert.ok(await cache.set(key, runs + 1, 3_600_000));
}

class Sessions extends GrammeSessionStore {
  override destroy(id: string, callback?: (error: unknown) => void): void {
    super.destroy(id, callback);
  }
}
const store = new Sessions({ client, bucket: "npm-1.0-sessions" });
const fresh = () => ({ cookie: { originalMaxAge: 240_000 }, runs: 0 }) as Session;

// The id travels in the body of a request, and a touch writes the session back.
const id = "open sesame+/=";
const hashOf = (name: string) => `sha256:${createHash("sha256").update(name).digest("hex")}`;
const listed = (...names: string[]) => names.map(hashOf).sort();
if (runs === 0) await store.set(id, fresh());
const [slow, quick] = [(await store.get(id)) as Session, (await store.get(id)) as Session];
assert.equal(quick.runs++, runs);
await store.set(id, quick);
await store.touch(id, slow);
assert.equal(((await store.get(id)) as Session).runs, runs + 1);
assert.deepEqual(quick.cookie, fresh().cookie);
await promisify(store.set).call(store, "bob", fresh());
assert.deepEqual(((await store.all()) ?? []).map((each) => each.id).sort(), listed("bob", id));
await promisify(store.destroy).call(store, "bob");
assert.deepEqual([(await store.ids())?.sort(), await store.length()], [listed(id), listed(id).length]);

await client.close();
