// Reads and writes the value of a key, with all its siblings.

import { operate } from './api.js';

/**
 * A version of a value.
 *
 * @typedef {object} Version
 * @property {string} [text] undefined if it is no text
 * @property {string} base64 its bytes
 * @property {number} size in bytes
 * @property {string} time when it was written
 * @property {boolean} deleted
 */

/**
 * @param properties of the bucket, if a write may follow
 * @returns the versions, none if the key has no value, the `guard` with which a write replaces only them, and the
 *   condition that they are `unchanged`
 */
export async function read(bucket, key, properties) {
  const answer = await operate({ op: 'get', resolve: 'siblings', bucket, ...key });
  const versions = versionsOf(answer);
  versions.sort((one, other) => Date.parse(one.time) - Date.parse(other.time));
  const unchanged = versions.length ? { ifMatch: answer.etag } : { ifNoneMatch: '*' };
  // A context protects no concurrent write where the last one wins, nor a strong value that has been created since.
  const policy = properties?.conflictPolicy;
  const needsCondition = policy === 'last-write-wins' || (policy === 'strong' && !versions.length);
  const context = policy === 'strong' && !versions.length ? {} : { context: answer.context };
  const guard = { ...context, ...(needsCondition ? unchanged : {}) };
  return { versions, unchanged, guard, unconfirmed: answer.unconfirmed };
}

/** @param answer to a get in a batch */
export const versionsOf = (answer) =>
  answer.status === 300 ? answer.siblings.map(sibling) : answer.status === 200 ? [single(answer)] : [];

const sibling = ({ value, ...version }) => ({ ...version, base64: value, size: atob(value).length });

function single({ text, base64, lastModified, contentType, contentEncoding, metadata, expires, etag }) {
  const bytes = base64 ?? encode(text);
  return {
    text,
    contentType,
    contentEncoding,
    metadata,
    expires,
    time: lastModified,
    deleted: false,
    base64: bytes,
    size: atob(bytes).length,
    // The tag of a single value is its dot: see the column of its replicas.
    dot: etag?.replaceAll('"', '').replace('-', ':'),
  };
}

/** The last write that may have failed, and the idempotency key with which it is retried. */
let tried = {};

async function send(operation) {
  const what = JSON.stringify(operation);
  if (tried.what !== what) tried = { what, id: crypto.getRandomValues(new Uint32Array(3)).join('-') };
  await operate({ ...operation, idempotencyKey: tried.id });
  tried = {};
}

/**
 * Replaces what was read.
 *
 * @param content `text` or `base64`, and the other fields of a put
 */
export const write = (bucket, key, { guard }, content) => send({ op: 'put', bucket, ...key, ...guard, ...content });

/** @param text the JSON of a document's operations */
export const patch = (bucket, key, { unchanged }, text) =>
  send({ op: 'patch', bucket, ...key, ...unchanged, contentType: 'application/json', text });

export const remove = (bucket, key, { guard }) => operate({ op: 'delete', bucket, ...key, ...guard });

/** What a new value takes over from a version. */
export const kept = ({ contentType, contentEncoding, metadata, expires }) => ({
  contentType: contentType || 'application/octet-stream',
  ...(contentEncoding ? { contentEncoding } : {}),
  ...(metadata && Object.keys(metadata).length ? { metadata } : {}),
  ...(expires && Date.parse(expires) > Date.now() ? { expires } : { ttl: 'never' }),
});

export function download({ base64, contentType }, name) {
  const url = URL.createObjectURL(new Blob([bytesOf(base64)], { type: contentType }));
  Object.assign(document.createElement('a'), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 1000);
}

export const fromFile = async (file) => encodeBytes(new Uint8Array(await file.arrayBuffer()));

const bytesOf = (base64) => Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
const encode = (text) => encodeBytes(new TextEncoder().encode(text));

function encodeBytes(bytes) {
  const pieces = [];
  for (let from = 0; from < bytes.length; from += 8192)
    pieces.push(String.fromCharCode(...bytes.subarray(from, from + 8192)));
  return btoa(pieces.join(''));
}
