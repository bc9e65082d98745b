// A node lists keys in the order of their hashes. If they are few enough, the page reads all names and sorts them.

import { post } from '../api.js';
import { count, number } from '../format.js';
import { isRecord, orderOf, withoutSort } from '../keys.js';
import { sizeOf } from '../parts/preview.js';
import { versionsOf } from '../values.js';
import { keysPath, MAX_BYTES, PAGE, readListing, readPage } from './listing.js';

const MAX_SORTED = 5000;
/** Each may have a megabyte. */
const VALUES_AT_ONCE = 10;

/** Reads the page that the address names, with a `summary` of the keys' number and order. */
export async function readKeys(page, bucket, rowsOf) {
  const first = keysPath(bucket, { prefix: page.query.get('prefix') });
  const all = page.query.has('cursor') ? undefined : await readListing(first, MAX_SORTED + 1).catch(unlessLimited);
  if (!all || all.next) {
    const least = all?.keys.length ? `At least ${amount(all.keys)}. ` : '';
    const summary = `${least}Not sorted, because the bucket is too large. Narrow the list with a prefix.`;
    return { ...(await readPage(page, bucket, ['prefix'], { rowsOf })), summary };
  }
  const sorted = all.keys
    .map((key) => ({ ...key, order: orderOf(key), siblings: [] }))
    .sort((one, other) => (one.order < other.order ? -1 : 1));
  const rows = rowsOf(sorted);
  const pageCount = Math.ceil(rows.length / PAGE);
  const at = Math.max(1, Math.min(pageCount, parseInt(page.query.get('page')) || 1));
  const keys = rows.slice((at - 1) * PAGE, at * PAGE);
  await addPreviews(
    bucket,
    keys.filter(({ siblings }) => siblings),
  );
  return {
    keys,
    summary: keys.length
      ? `${amount(sorted)}, sorted.${pageCount > 1 ? ` Page ${at} of ${number(pageCount)}.` : ''}`
      : '',
    following: at < pageCount && { page: at + 1 },
    previous: at > 1 && { page: at - 1 },
  };
}

/** An access key with a low rate limit does without order or previews, once it may send again. */
async function unlessLimited(error) {
  if (error.status !== 429) throw error;
  await new Promise((done) => setTimeout(done, 1000));
}

function amount(listed) {
  const keys = new Set(listed.map((each) => JSON.stringify(withoutSort(each)))).size;
  const records = listed.filter(isRecord).length;
  return count(keys, 'key') + (records ? ` with ${count(records, 'record')}` : '');
}

/** Stops early if the values are large, or if the access key has reached its rate limit. */
async function addPreviews(bucket, keys) {
  const operation = ({ key, keyBase64, sort, sortBase64 }) => ({
    op: 'get',
    resolve: 'siblings',
    bucket,
    key,
    keyBase64,
    sort,
    sortBase64,
  });
  for (let from = 0, size = 0; from < keys.length && size < MAX_BYTES; from += VALUES_AT_ONCE) {
    const some = keys.slice(from, from + VALUES_AT_ONCE);
    const answers = await post('v1/batch', some.map(operation)).catch(unlessLimited);
    if (!answers) return;
    some.forEach((key, index) => {
      if (answers[index].status !== 404) key.problem = answers[index].problem;
      key.siblings = versionsOf(answers[index]).map((version) => ({ ...version, value: version.base64 }));
      size += sizeOf(key.siblings);
    });
  }
}
