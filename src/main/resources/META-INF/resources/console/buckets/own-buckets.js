// The first page of an access key that is limited to some buckets: those buckets, and what it may do.

import { get } from '../api.js';
import { list, printable, time } from '../format.js';
import { identity, scopesOf } from '../identity.js';
import { isOfTable } from '../keys.js';
import { html, nothing } from '../lib.js';
import { address, badge } from '../parts/frame.js';
import { call } from '../tables/dynamodb.js';
import { kindBadge } from './properties.js';

/** Returns a row for each table and bucket that the user may read, and for each prefix of keys within one. */
export async function readOwn() {
  const [tables, ...buckets] = await Promise.all([readTables(), ...scopesOf('read').map(rowsOf)]);
  const rows = [
    ...tables.map((name) => ({ name, link: address({ table: name }), badges: kindBadge('table') })),
    // A grant names a table just as it names a bucket.
    ...buckets.flat().filter(({ name, size }) => size || !tables.includes(name)),
  ];
  return [...new Map(rows.map((row) => [row.link, row])).values()];
}

async function rowsOf(scope) {
  const [, name, star, encoded] = scope.match(/^([^*/]*)(\*)?(?:\/(.*)\*)?$/);
  if (!star) {
    const prefix = encoded && new URLSearchParams(`p=${encoded}`).get('p');
    return [
      {
        name,
        bucket: name,
        link: address({ bucket: name, prefix }),
        limit: prefix && badge(`keys ${printable(prefix)}…`),
      },
    ];
  }
  // Only a key that may read whole buckets can list them.
  if (encoded) return [];
  const sizes = [];
  for (let answer = { next: `?prefix=${name}` }; answer.next; sizes.push(...answer.buckets))
    answer = await get(`v1/buckets?${answer.next.split('?')[1]}`);
  return sizes
    .filter(({ bucket }) => !isOfTable(bucket))
    .map((size) => ({ name: size.bucket, bucket: size.bucket, link: address({ bucket: size.bucket }), size }));
}

async function readTables(ExclusiveStartTableName) {
  if (!scopesOf('read').length) return [];
  const { TableNames = [], LastEvaluatedTableName: last } = await call('ListTables', { ExclusiveStartTableName }).catch(
    (error) => {
      if (error.type !== 'UnknownOperationException') throw error;
      return {};
    },
  );
  return last ? [...TableNames, ...(await readTables(last))] : TableNames;
}

const grant = ({ rights, buckets, ends }) =>
  html`<dl class="facts">
    <div>
      <dt>Permissions</dt>
      <dd>${list(rights)}</dd>
    </div>
    <div>
      <dt>Buckets</dt>
      <dd>${buckets.includes('*') ? 'all' : list(buckets)}</dd>
    </div>
    ${
      ends
        ? html`<div>
            <dt>Expires</dt>
            <dd>${time(ends)}</dd>
          </div>`
        : nothing
    }
  </dl>`;

export const ownAccess = () =>
  html`<section class="panel gap" id="own-access">
    <h2>Your access as ${identity.name}</h2>
    ${identity.grants.map(grant)}
    <p class="quiet">
      The console shows only the views that these permissions allow. An administrator can grant others.
    </p>
  </section>`;
