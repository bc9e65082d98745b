// A key is text, or any other bytes. Then it is known in Base64. The same holds for the sort key of a record.

import { printable } from './format.js';

const FIELDS = ['key', 'keyBase64', 'sort', 'sortBase64'];

/** The fields that name a key or record, from anything that has them. */
const named = (field) =>
  Object.fromEntries(FIELDS.map((name) => [name, field(name) ?? undefined]).filter(([, part]) => part !== undefined));

/** The part of the page's address that names a key or record, from an answer or a form. */
export const linkTo = (bucket, key) => `#/data?${new URLSearchParams({ bucket, ...named((name) => key[name]) })}`;

/** The key or record that the page's address names; undefined if it names none. */
export const keyIn = (query) =>
  query.has('key') || query.has('keyBase64') ? named((name) => query.get(name)) : undefined;

export const isRecord = ({ sort, sortBase64 }) => sort !== undefined || sortBase64 !== undefined;

export const withoutSort = ({ key, keyBase64 }) => (key === undefined ? { keyBase64 } : { key });

export const kindOf = (key) => (isRecord(key) ? 'record' : 'key');

/** The key, and for a record also its sort key, for people. */
export const partsOf = (key) =>
  parts(key).map(([text, base64]) => (text === undefined ? `${base64} (Base64)` : printable(text)));

export const nameOf = (key) => partsOf(key).join(' / ');

/** The end of a path for a key or record. Undefined for `.` and `..`, which browsers take out of paths. */
export function pathOf(key) {
  if (parts(key).some(([text]) => text === '.' || text === '..')) return undefined;
  return parts(key).map(segment).join('/');
}

/** A text that sorts as the bytes of the key do, and then those of the sort key. */
export const orderOf = (key) =>
  parts(key)
    .map(([text, base64]) =>
      text === undefined ? [...atob(base64)].map((byte) => byte.charCodeAt(0)) : new TextEncoder().encode(text),
    )
    .map((bytes) => String.fromCharCode(...Array.from(bytes, (byte) => byte + 1)))
    .join('\0');

const parts = (key) => [[key.key, key.keyBase64], ...(isRecord(key) ? [[key.sort, key.sortBase64]] : [])];

const segment = ([text, base64]) =>
  text === undefined
    ? [...atob(base64)].map((byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`).join('')
    : encodeURIComponent(text);

/** Whether the bucket belongs to a table of DynamoDB's API, whose definition decides its properties and its values. */
export const isOfTable = (bucket) => /^dynamodb\..{3,28}\.[0-9a-f]{16}\.[^.]*$/.test(bucket);
