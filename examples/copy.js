// Keeps a copy of a bucket in a Map. A search index or a cache would be fed in the same way.
// `gramme` comes from connect() in gramme.js. A position means the same at every node, so any node may answer.

import { setTimeout as pause } from "node:timers/promises";

const MAX_TIMER_MS = 2 ** 31 - 1;

// Call this once, when you set up the service.
export const setUpStream = (gramme, bucket) => gramme("PUT", `/v1/buckets/${bucket}`, { changes: "keys" });

// A record is named by its key, a tab and its sort key. Binary names are in Base64.
const nameOf = (entry) => [entry.key ?? entry.keyBase64, entry.sort ?? entry.sortBase64].filter(Boolean).join("\t");

const expiryOf = (sibling) => (sibling.expires ? Date.parse(sibling.expires) : Infinity);

// Runs until `signal` aborts it. `copy` gets each key's siblings, as texts or, if they are binary, as Buffers.
export async function keepCopy(gramme, bucket, copy, signal) {
  const timers = new Map();

  // A stream of keys has no event for an expiry, so the copy drops each sibling by itself.
  function apply(entry) {
    const name = nameOf(entry);
    const live = (entry.siblings ?? []).filter((sibling) => expiryOf(sibling) > Date.now());
    if (live.length > 0) copy.set(name, live.map(({ text, value }) => text ?? Buffer.from(value, "base64")));
    else copy.delete(name);
    clearTimeout(timers.get(name));
    timers.delete(name);
    const left = Math.min(...live.map(expiryOf)) - Date.now();
    if (left < Infinity) timers.set(name, setTimeout(apply, Math.min(left, MAX_TIMER_MS), entry));
  }

  while (!signal.aborted) {
    copy.clear();
    try {
      await copyAndFollow(gramme, bucket, apply, signal);
    } catch (error) {
      // After a 410, changes are missing, so the bucket is copied again.
      if (error.status !== 410 && !signal.aborted) throw error;
    } finally {
      timers.forEach((timer) => clearTimeout(timer));
      timers.clear();
    }
  }
}

async function copyAndFollow(gramme, bucket, apply, signal) {
  let hasEnded = false;
  const isRunning = () => !hasEnded && !signal.aborted;

  async function read(path) {
    for (;;) {
      try {
        return (await gramme("GET", path)).json;
      } catch (error) {
        if (!isRunning() || !(error.status >= 500 || error.status === 429)) throw error;
        await pause(1_000);
      }
    }
  }

  async function follow(position) {
    while (isRunning()) {
      const page = await read(`/v1/changes/${bucket}?after=${position}&wait=2`);
      if (isRunning()) page.changes.forEach(apply);
      position = page.next;
    }
  }

  try {
    // The positions come first, so that the stream has whatever changes during the listing.
    const { shards = 1 } = await read(`/v1/buckets/${bucket}`);
    const now = async (_, shard) => (await read(`/v1/changes/${bucket}?after=now&limit=0&shard=${shard}`)).next;
    const positions = await Promise.all(Array.from({ length: shards }, now));
    for (let path = `/v1/kv/${bucket}?values=true&quorum=strict`; path && isRunning(); ) {
      const page = await read(path);
      page.keys.forEach(apply);
      path = page.next;
    }
    await Promise.all(positions.map(follow));
  } finally {
    hasEnded = true;
  }
}
