// The properties of a bucket, and the badges that sum them up.

import { get, request } from '../api.js';
import { count, duration } from '../format.js';
import { badge } from '../parts/frame.js';

/** By conflict policy, except for the last. */
export const KINDS = {
  siblings: { name: 'Siblings', about: 'Always writable. Keeps concurrent writes for your application to merge.' },
  'last-write-wins': { name: 'Last write wins', about: 'Always writable. Keeps only the latest of concurrent writes.' },
  merge: { name: 'Documents', about: 'Always writable. Holds JSON and merges concurrent changes field by field.' },
  strong: {
    name: 'Strong',
    about: 'Linearizable, with compare-and-set and transactions. Needs a majority of replicas.',
  },
  table: { name: 'DynamoDB table', about: 'Items with typed attributes, for applications that use an AWS SDK.' },
};

const path = (bucket) => `v1/buckets/${encodeURIComponent(bucket)}`;

export const propertiesOf = (bucket) => get(path(bucket));

export const setProperties = (bucket, json) => request(path(bucket), { method: 'PUT', json });

export const areDefaults = ({ conflictPolicy, resolve, chosenQuorums, quorum, ttlSeconds, records, indexes, changes }) =>
  conflictPolicy === 'siblings' &&
  resolve === 'siblings' &&
  !(chosenQuorums?.length || quorum || ttlSeconds || records || indexes || changes);

export const LONGEST_NAME = 64;

/** The name of a table's bucket has the first 28 characters of the table's name. */
export const prefixOfTables = (name) => `dynamodb.${name.slice(0, 28)}`;

/** Undefined unless the bucket holds a table. */
export const tableNameOf = ({ table }) => table && JSON.parse(table).Table.TableName;

export const kindBadge = (kind) => badge(KINDS[kind].name, kind, KINDS[kind].about);

export const badgesOf = ({ conflictPolicy, table, records, indexes = {}, changes, ttlSeconds }) => [
  kindBadge(table ? 'table' : conflictPolicy),
  table && conflictPolicy === 'merge' ? badge('always writable') : '',
  records && !table ? badge('records') : '',
  Object.keys(indexes).length ? badge(count(Object.keys(indexes).length, 'index', 'indexes')) : '',
  changes ? badge('stream') : '',
  ttlSeconds ? badge(`TTL ${duration(ttlSeconds)}`) : '',
];
