import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { promisify } from "node:util";
import type { SessionData } from "express-session";
import Keyv, { type KeyvStoreAdapter } from "keyv";
import { connect } from "../src/index.js";
import { GrammeSessionStore } from "../src/stores/express-session.js";
import { GrammeKeyvStore } from "../src/stores/keyv.js";
import { answering, clusterUrls, fakeNode, forwarding, until } from "./support.js";

type Session = SessionData & Record<string, unknown>;

const client = connect(clusterUrls());

/** Stores a session, and returns the steps that express-session takes for a request. */
async function loggedIn() {
  const bucket = randomUUID();
  const store = new GrammeSessionStore({ client, bucket });
  const save = (session: Session) => promisify(store.set).call(store, "id", session);
  await save({ cookie: { originalMaxAge: 600_000 }, user: "ann", flash: "welcome" });
  return {
    save,
    load: async () => (await promisify(store.load).call(store, "id")) as Session,
    touch: (session: Session) => promisify(store.touch).call(store, "id", session),
    destroy: () => promisify(store.destroy).call(store, "id"),
    stored: () => client.bucket<Session>(bucket).read("id"),
  };
}

test("concurrent requests keep each other's attributes", async () => {
  const { load, save } = await loggedIn();
  const [one, other] = [await load(), await load()];
  delete one.flash;
  await Promise.all([save(Object.assign(one, { cart: ["tea"] })), save(Object.assign(other, { "a/b": 1 }))]);
  await save(other);
  const { cookie: _, ...attributes } = await load();
  assert.deepEqual(attributes, { user: "ann", cart: ["tea"], "a/b": 1 });
});

test("a late request can't undo a logout", async () => {
  const { load, save, touch, destroy, stored } = await loggedIn();
  const late = await load();
  await destroy();
  await save(Object.assign(late, { seen: true }));
  await touch(late);
  assert.equal(await stored(), undefined);
});

test("a touch renews a session, and a late request can't undo a longer maxAge", async () => {
  const { load, save, touch, stored } = await loggedIn();
  const expiry = async () => Number((await stored())?.expires);
  const [first, remembering, late] = [await expiry(), await load(), await load()];
  await touch(late);
  assert.ok((await expiry()) > first);
  remembering.cookie.maxAge = 86_400_000;
  await touch(remembering);
  await save(late);
  assert.ok((await expiry()) > first + 80_000_000);
});

test("Keyv keeps any key, and clears only its own namespace", async () => {
  const bucket = randomUUID();
  const newStore = (): KeyvStoreAdapter => new GrammeKeyvStore({ client, bucket, timeoutMillis: 10_000 });
  const cacheOf = (namespace: string) => new Keyv({ store: newStore(), namespace });
  const [cache, other] = [cacheOf("a"), cacheOf("a:b")];
  const keys = ["", "b:k", "\ud800", "\ud801", `${"x".repeat(2_000)}1`, `${"x".repeat(2_000)}2`];
  for (const [index, key] of keys.entries()) await cache.set(key, Buffer.from([index]), 600_000);
  await other.set("k", 1);
  assert.deepEqual(
    await cache.get(keys),
    keys.map((_, index) => Buffer.from([index])),
  );
  assert.deepEqual([await cache.delete(""), await cache.delete("")], [true, false]);
  await cache.clear();
  assert.deepEqual([await cache.get(keys), await other.get("k")], [keys.map(() => undefined), 1]);
});

test("the cache is skipped during an outage, and used again after it", async (t) => {
  const proxy = await fakeNode(t, answering(503, {}, { "retry-after": 60 }));
  const store = new GrammeKeyvStore({ client: connect(proxy.url, { discovery: false }), bucket: randomUUID() });
  const cache = new Keyv({ store });
  for (let i = 0; i < 5; i++) assert.equal(await cache.get("k"), undefined);
  assert.equal(proxy.requests.length, 1);
  proxy.handler = forwarding();
  await until(() => cache.set("k", 1));
});
