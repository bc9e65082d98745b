// Keeps a copy of a bucket in a Map. A search index or a cache would be fed in the same way.

import { setTimeout as pause } from "node:timers/promises";

const MAX_TIMER_MS = 2 ** 31 - 1;

// `gramme` is what `connect` of gramme-client returns. Call this when the service starts.
export const setUpStream = (gramme, name) => gramme.ensure(name, { changes: "keys" });

// A record is named by its key, a tab and its sort key. Binary names are in Base64.
const textOf = (name) => (typeof name === "string" ? name : name.toString("base64"));
const nameOf = ({ key, sort }) => (sort ? [key, sort] : [key]).map(textOf).join("\t");

// Runs until `signal` aborts it. `bucket` comes from gramme.bucket(), with a merge function if it can have siblings.
export async function keepCopy(bucket, copy, signal) {
  const timers = new Map();

  // A stream of keys has no event for an expiry, so the copy drops each value by itself.
  function apply(event) {
    const { value, expires = Infinity } = event;
    const [name, left] = [nameOf(event), expires - Date.now()];
    clearTimeout(timers.get(name));
    timers.delete(name);
    copy.delete(name);
    if (value === undefined || left <= 0) return;
    copy.set(name, value);
    if (left < Infinity) timers.set(name, setTimeout(apply, Math.min(left, MAX_TIMER_MS), event));
  }

  while (!signal.aborted) {
    copy.clear();
    try {
      for await (const event of bucket.changes().copyAndFollow({ signal })) apply(event);
      return;
    } catch (error) {
      if (signal.aborted) return;
      // After a 410 or an outage during the listing, values are missing, so the bucket is copied again.
      if (error.status !== 410 && !error.isTransient) throw error;
      await pause(1_000);
    } finally {
      timers.forEach((timer) => clearTimeout(timer));
      timers.clear();
    }
  }
}
