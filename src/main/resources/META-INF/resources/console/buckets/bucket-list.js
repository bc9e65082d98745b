// All buckets and tables, with their kinds and sizes.

import { get } from '../api.js';
import { bytes, number } from '../format.js';
import { isOfTable } from '../keys.js';
import { html, nothing } from '../lib.js';
import { filter, input, search } from '../parts/fields.js';
import { address, empty } from '../parts/frame.js';
import { pages } from '../parts/pages.js';
import { call } from '../tables/dynamodb.js';
import { badgesOf, kindBadge, propertiesOf, tableNameOf } from './properties.js';

const PAGE = 50;
/** The characters of bucket names, in the order of listings. */
const LETTERS = '-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz';
const LONGEST_NAME = 64;
/** The name of a table's bucket has this many characters of the table's name. */
const TABLE_CHARACTERS = 28;
const MAY_NOT_LIST = "Your access key can't list all buckets. Open one by its name.";

export async function showBuckets(page) {
  const prefix = page.query.get('prefix') ?? '';
  const after = page.query.get('after');
  const found = await readBuckets(prefix, after).catch((error) => {
    if (error.status !== 403) throw error;
    return readOwnTables(prefix, after);
  });
  page.show(view(page, found));
}

async function readBuckets(prefix, after) {
  // Tables are listed under the names of their buckets, so a search for them is a second range.
  const prefixes = prefix ? [prefix, `dynamodb.${prefix.slice(0, TABLE_CHARACTERS)}`] : [''];
  const ranges = await Promise.all(prefixes.map((each) => readRange(each, after)));
  const all = new Map(ranges.flat().map((size) => [size.bucket, size]));
  const names = [...all.keys()].sort();
  const rows = await Promise.all(names.slice(0, PAGE).map((name) => describe(all.get(name))));
  return {
    rows: rows.filter((row) => row?.name.startsWith(prefix)).sort((one, other) => (one.name < other.name ? -1 : 1)),
    next: names.length > PAGE && names[PAGE - 1],
  };
}

/** A response has many more buckets than a page shows, so one is enough to tell whether another page follows. */
async function readRange(prefix, after) {
  const start = after && after > before(prefix) ? after : before(prefix);
  const { buckets } = await get(`v1/buckets${start ? `?after=${encodeURIComponent(start)}` : ''}`);
  return buckets.filter(({ bucket }) => bucket.startsWith(prefix));
}

/** A name after which the first one with this prefix follows. */
function before(prefix) {
  const last = LETTERS.indexOf(prefix.at(-1));
  return last <= 0
    ? prefix.slice(0, -1)
    : (prefix.slice(0, -1) + LETTERS[last - 1]).padEnd(LONGEST_NAME, LETTERS.at(-1));
}

/** Opens the table of this name if there is one, and otherwise the bucket. */
const openByName = (page, name) =>
  call('DescribeTable', { TableName: name }).then(
    () => page.visit({ table: name }),
    () => page.visit({ bucket: name }),
  );

/** Returns undefined for the bucket of a deleted table. */
async function describe(size) {
  const { bucket } = size;
  const properties = await propertiesOf(bucket).catch((error) => {
    // A key with a rate limit still gets the list.
    if (error.status !== 429) throw error;
  });
  const table = properties && tableNameOf(properties);
  if (properties && !table && isOfTable(bucket)) return undefined;
  return { name: table ?? bucket, link: address({ table, bucket }), badges: properties && badgesOf(properties), size };
}

/** DynamoDB's API lists the tables that a key may use. The REST API has no such list of buckets. */
async function readOwnTables(prefix, after) {
  const { TableNames = [], LastEvaluatedTableName } = await call('ListTables', {
    ExclusiveStartTableName: after ?? undefined,
  }).catch((error) => {
    if (error.type !== 'UnknownOperationException') throw error;
    return {};
  });
  return {
    rows: TableNames.filter((name) => name.startsWith(prefix)).map((name) => ({
      name,
      link: address({ table: name }),
      badges: kindBadge('table'),
    })),
    next: LastEvaluatedTableName,
    isLimited: true,
  };
}

function view(page, { rows, next, isLimited }) {
  const name = { pattern: `[A-Za-z0-9._\\-]{1,${LONGEST_NAME}}` };
  const none = page.query.has('prefix') ? 'No matching buckets.' : 'No buckets yet. Create one, or just write a key.';
  return html`<div class="heading spread">
      <h1>Data</h1>
      <a class="button" id="new-bucket" href=${address({ tab: 'new' })}>New bucket</a>
    </div>
    <div class="row spread">
      ${search(page, 'find-bucket', filter(page, 'Name prefix', 'prefix', name))}
      ${search({ go: ({ bucket }) => openByName(page, bucket) }, 'open-bucket', input('Bucket name', 'bucket', { ...name, required: true }), 'Open')}
    </div>
    <section class="panel">
      <table class="listing" id="buckets">
        <thead ?hidden=${!rows.length}>
          <tr>
            <th class="key">Name</th>
            <th>Kind</th>
            <th class="number" title="An estimate that includes records">Keys</th>
            <th class="number" title="The estimated size of one replica">Size</th>
          </tr>
        </thead>
        <tbody>
          ${rows.map(row)}
        </tbody>
      </table>
      ${isLimited ? empty(MAY_NOT_LIST) : rows.length ? nothing : empty(none)}
    </section>
    ${pages(page, next && { after: next })}`;
}

const row = ({ name, link, badges, size }) =>
  html`<tr>
    <td class="key"><a href=${link}>${name}</a></td>
    <td><span class="badges">${badges}</span></td>
    <td class="number less">${size ? number(size.keys) : ''}</td>
    <td class="number less">${size ? bytes(size.bytes) : ''}</td>
  </tr>`;
