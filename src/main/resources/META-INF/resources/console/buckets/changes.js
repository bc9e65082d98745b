// Feeds the live tail from a bucket's stream of changes.

import { get } from '../api.js';
import { linkTo, nameOf } from '../keys.js';
import { preview } from '../parts/preview.js';
import { LIMIT, noStream, showTail, StreamEnded } from '../parts/tail.js';
import { setProperties } from './properties.js';

const WAIT_SECONDS = 20;

export function showChanges(page, { bucket, changes, shards }) {
  if (!changes) {
    const text = 'Enable it to watch writes and deletes as they happen. The cluster keeps the events for a day.';
    noStream(page, text, () => setProperties(bucket, { changes: 'keys' }));
    return;
  }
  const ask = (query) =>
    get(`v1/changes/${encodeURIComponent(bucket)}?${new URLSearchParams(query)}`, { signal: page.signal }).catch((error) => {
      throw error.type?.endsWith(':no-stream') ? new StreamEnded() : error;
    });
  const eventOf = (change) => ({
    time: change.time,
    kind: change.expired ? 'expiry' : change.deleted ? 'delete' : 'write',
    name: nameOf(change),
    link: linkTo(bucket, change),
    value: preview(change.siblings),
    old: change.old && preview([change.old]),
  });
  showTail(page, {
    shards: [...Array(shards).keys()],
    end: async (shard) => (await ask({ after: 'now', shard, limit: 0 })).next,
    read: async (after) => {
      // A browser opens only six connections to a node, too few for a long poll of each shard.
      const answer = await ask({ after, limit: LIMIT, wait: shards === 1 ? WAIT_SECONDS : 0 });
      return { events: answer.changes.map(eventOf), next: answer.next };
    },
  });
}
