import assert from "node:assert/strict";
import { test } from "node:test";
import { ConditionFailedError, connect, LockBusyError, LockLostError } from "../src/index.js";
import {
  answering,
  clusterUrls,
  concurrently,
  fakeNode,
  forwarding,
  hangingUp,
  KINDS,
  newBucket,
  until,
} from "./support.js";

const gramme = connect(clusterUrls(), { timeoutMillis: 60_000 });
const WAIT = { waitMillis: 60_000 };

test("twenty contenders hold a lock one at a time, with rising tokens", async () => {
  const name = await newBucket(KINDS.strong);
  const log = gramme.bucket<number[]>(name);
  await concurrently(20, () =>
    gramme.locks(name).withLock(
      "job",
      async (lock) => {
        await gramme
          .transaction()
          .holding(lock)
          .put(log, "log", [...((await log.get("log")) ?? []), lock.token])
          .commit();
      },
      WAIT,
    ),
  );
  const tokens = (await log.get("log")) ?? [];
  assert.equal(new Set(tokens).size, 20);
  assert.deepEqual(tokens, tokens.toSorted());
  await log.deleteAll({ all: true });
  assert.ok((await gramme.locks(name).withLock("job", (lock) => lock.token)) > Math.max(...tokens));
});

test("a lock renews itself, and a holder that is cut off is told and can't commit", async (t) => {
  const [name, proxy] = [await newBucket(KINDS.strong), await fakeNode(t, forwarding())];
  const client = connect(proxy.url, { discovery: false, timeoutMillis: 3_000 });
  const lock = await client.locks(name, { leaseSeconds: 3 }).acquire("job", WAIT);
  await assert.rejects(gramme.locks(name).acquire("job", { waitMillis: 3_200 }), LockBusyError);
  proxy.handler = hangingUp;
  const next = await gramme.locks(name).acquire("job", WAIT);
  assert.ok(lock.lost.reason instanceof LockLostError && !lock.isHeld && next.token > lock.token);
  await assert.rejects(
    gramme.transaction().holding(lock).put(gramme.bucket(name), "k", 1).commit(),
    ConditionFailedError,
  );
  proxy.handler = forwarding();
  await client.close();
  assert.equal(await gramme.locks(name).tryAcquire("job"), undefined, "the late release spares the next holder");
  await next.release();
  assert.equal(next.lost.aborted, false);
});

test("work that blocks the event loop beyond the lease does not succeed", async () => {
  const locks = gramme.locks(await newBucket(KINDS.strong), { leaseSeconds: 1 });
  const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 950);
  await assert.rejects(locks.withLock("job", block, WAIT), LockLostError);
});

test("a grant that comes after an abort is released", async (t) => {
  const [name, stop] = [await newBucket(KINDS.strong), new AbortController()];
  const proxy = await fakeNode(
    t,
    forwarding(({ method }) => {
      if (method === "PUT") stop.abort();
      return true;
    }),
  );
  const locks = connect(proxy.url, { discovery: false }).locks(name, { leaseSeconds: 3_600 });
  await assert.rejects(locks.acquire("job", { signal: stop.signal }), { name: "AbortError" });
  await (await gramme.locks(name).acquire("job", WAIT)).release();
});

test("a grant whose response never comes is released", async (t) => {
  let puts = 0;
  const name = await newBucket(KINDS.strong);
  const proxy = await fakeNode(t, (response, request) => {
    const isPut = request.method === "PUT";
    (isPut && ++puts > 1 ? answering(403) : forwarding(() => !isPut))(response, request);
  });
  const locks = connect(proxy.url, { discovery: false }).locks(name, { leaseSeconds: 3_600 });
  await assert.rejects(locks.tryAcquire("job"), { name: "OutcomeUnknownError" });
  await (await gramme.locks(name).acquire("job", WAIT)).release();
});

test("closing a client ends its waits and releases its locks", async () => {
  const [name, client] = [await newBucket(KINDS.strong), connect(clusterUrls())];
  const lock = await client.locks(name).acquire("job");
  await Promise.all([assert.rejects(client.locks(name).acquire("job", WAIT), /closed/), client.close()]);
  assert.ok(lock.lost.aborted);
  assert.equal(await gramme.bucket(name).get("lock:job"), undefined);
});

test("a limit of 5 admits exactly 5 of 30 concurrent callers", async () => {
  const limiter = gramme.rateLimiter(await newBucket(KINDS.strong), { limit: 5, windowSeconds: 600 });
  const verdicts = await concurrently(30, () => limiter.tryAcquire("ann"));
  assert.equal(verdicts.filter(({ allowed }) => allowed).length, 5);
  assert.ok(verdicts.every(({ resetAfterMillis }) => resetAfterMillis > 500_000 && resetAfterMillis <= 600_000));
  for (const [permits, ...expected] of [
    [3, true, 2],
    [3, false, 2],
    [2, true, 0],
  ] as const) {
    const { allowed, remaining } = await limiter.tryAcquire("bob", { permits });
    assert.deepEqual([allowed, remaining], expected);
  }
});

test("refused calls do not prolong a window", async () => {
  const limiter = gramme.rateLimiter(await newBucket(KINDS.strong), { limit: 1, windowSeconds: 1 });
  await limiter.tryAcquire("ann");
  await until(async () => (await limiter.tryAcquire("ann")).allowed);
});
