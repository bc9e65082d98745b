// All buckets and tables, with their kinds and sizes.

import { get } from '../api.js';
import { bytes, number } from '../format.js';
import { may, scopesOf } from '../identity.js';
import { isOfTable } from '../keys.js';
import { html, nothing } from '../lib.js';
import { filter, input, search } from '../parts/fields.js';
import { follow } from '../parts/follow.js';
import { address, empty } from '../parts/frame.js';
import { pages } from '../parts/pages.js';
import { call } from '../tables/dynamodb.js';
import { ownAccess, readOwn } from './own-buckets.js';
import { badgesOf, LONGEST_NAME, prefixOfTables, propertiesOf, tableNameOf } from './properties.js';

const PAGE = 50;
/** The nodes keep the status of background deletes here, which the pages of their buckets show. */
const JOBS = 'gramme-deletes';

export async function showBuckets(page) {
  const prefix = page.query.get('prefix') ?? '';
  const after = page.query.get('after');
  const read = () =>
    may('read') ? readBuckets(prefix, after) : readOwnPage(prefix, Number(page.query.get('page')) || 1);
  await follow(page, read, (found) => page.show(view(page, found)));
}

const byName = (one, other) => (one.name < other.name ? -1 : 1);

async function readBuckets(prefix, after) {
  // Tables are listed under the names of their buckets, so a search for them is a second range.
  const prefixes = prefix ? [prefix, prefixOfTables(prefix)] : [''];
  const ranges = await Promise.all(prefixes.map((each) => readRange(each, after)));
  const all = new Map(ranges.flat().map((size) => [size.bucket, size]));
  const names = [...all.keys()].filter((name) => name !== JOBS).sort();
  const rows = await Promise.all(names.slice(0, PAGE).map((name) => describe(all.get(name))));
  return {
    rows: rows.filter((row) => row?.name.startsWith(prefix)).sort(byName),
    next: names.length > PAGE && { after: names[PAGE - 1] },
  };
}

/** A response has many more buckets than a page shows, so one is enough to tell whether another page follows. */
async function readRange(prefix, after) {
  const query = new URLSearchParams(Object.entries({ prefix, after }).filter(([, value]) => value));
  return (await get(`v1/buckets?${query}`)).buckets;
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

async function readOwnPage(prefix, at) {
  const all = (await readOwn()).filter(({ name }) => name.startsWith(prefix)).sort(byName);
  const withBadges = async (row) => (row.bucket ? { ...row, badges: [(await describe(row))?.badges, row.limit] } : row);
  return {
    rows: await Promise.all(all.slice((at - 1) * PAGE, at * PAGE).map(withBadges)),
    next: all.length > at * PAGE && { page: at + 1 },
    previous: at > 1 && { page: at - 1 },
    isLimited: true,
  };
}

function view(page, { rows, next, previous, isLimited }) {
  const name = { pattern: `[A-Za-z0-9._\\-]{1,${LONGEST_NAME}}` };
  const noneAtAll = isLimited
    ? 'There are no buckets that your access key can list.'
    : 'No buckets yet. Create one, or just write a key.';
  const none = page.query.has('prefix') ? 'No matching buckets.' : noneAtAll;
  return html`<div class="heading spread">
      <h1>Data</h1>
      <a class="button" id="new-bucket" ?hidden=${!scopesOf('admin').length} href=${address({ tab: 'new' })}
        >New bucket</a
      >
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
      ${rows.length ? nothing : empty(none)}
    </section>
    ${pages(page, next, previous)} ${isLimited ? ownAccess() : nothing}`;
}

const row = ({ name, link, badges, size }) =>
  html`<tr>
    <td class="key"><a href=${link}>${name}</a></td>
    <td><span class="badges">${badges}</span></td>
    <td class="number less">${size ? number(size.keys) : ''}</td>
    <td class="number less">${size ? bytes(size.bytes) : ''}</td>
  </tr>`;
