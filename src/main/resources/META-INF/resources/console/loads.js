// What the nodes do right now. For members before 0.7, which keep no history, this is all that the charts have.

import { get } from './api.js';

const KEPT_SECONDS = 3600;

/** By node: its last `report`, its measures `now`, and the earlier ones that this tab has `seen`. */
export const nodes = new Map();

export async function ask() {
  const { nodes: answers } = await get('v1/cluster/load');
  const before = new Map(nodes);
  nodes.clear();
  for (const { node, report } of answers) {
    const { report: last, seen = [] } = before.get(node) ?? {};
    const now = report && last ? between(last, report) : {};
    if (now.seconds) seen.push(now);
    while (seen[0]?.seconds < now.seconds - KEPT_SECONDS) seen.shift();
    nodes.set(node, { report, now, seen });
  }
}

/** Returns nothing if the node has restarted between the two reports. */
function between(before, after) {
  const seconds = (after.atMillis - before.atMillis) / 1000;
  const all = after.allRequests - before.allRequests;
  if (seconds <= 0 || all < 0) return {};
  const counts = after.requests.map(({ upToMillis, count }, index) => ({
    upToMillis,
    count: count - (before.requests[index]?.count ?? 0),
  }));
  return {
    seconds: after.atMillis / 1000,
    requestsPerSecond: all / seconds,
    p50Millis: percentile(counts, all, 0.5),
    p99Millis: percentile(counts, all, 0.99),
    p999Millis: percentile(counts, all, 0.999),
    hints: after.hints,
    backgroundBytesPerSecond: Math.max(0, after.backgroundBytes - before.backgroundBytes) / seconds,
    repairedKeysPerSecond: Math.max(0, after.repairedKeys - before.repairedKeys) / seconds,
    repairsLeft: after.repairsLeft + after.partitionsLacking,
  };
}

/** Estimates the time within which a share of all requests was answered, in milliseconds; null if there were none. */
function percentile(counts, all, share) {
  if (all === 0) return null;
  let below = { upToMillis: 0, count: 0 };
  for (const bucket of counts) {
    if (bucket.count >= share * all) {
      const part = (share * all - below.count) / (bucket.count - below.count);
      return below.upToMillis + part * (bucket.upToMillis - below.upToMillis);
    }
    below = bucket;
  }
  return below.upToMillis;
}
