// Reads and shows a page of keys or records with previews of their values.

import { get } from '../api.js';
import { agrees } from '../dialog.js';
import { isRecord, kindOf, linkTo, nameOf, pathOf } from '../keys.js';
import { html, nothing } from '../lib.js';
import { asResult, empty } from '../parts/frame.js';
import { pages } from '../parts/pages.js';
import { preview, sizeCell, sizeOf } from '../parts/preview.js';
import { read, remove } from '../values.js';

export const PAGE = 50;
/** A response may be short, or even empty, if most of its keys are deleted. */
const MAX_READS = 10;
export const MAX_BYTES = 2 << 20;

/**
 * @param parameters of the listing; empty ones are left out
 * @param key whose records to list
 */
export function keysPath(bucket, parameters, key) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
  return `v1/kv/${encodeURIComponent(bucket)}${key ? `/${pathOf(key)}/` : ''}?${query}`;
}

/** @param rowsOf returns the rows that the keys will take, of which `wanted` are enough */
export async function readListing(first, wanted, rowsOf = (keys) => keys) {
  const keys = [];
  let next = first;
  let size = 0;
  for (let reads = 0; next && rowsOf(keys).length < wanted && size < MAX_BYTES && reads < MAX_READS; reads++) {
    const answer = await get(next);
    keys.push(...answer.keys);
    size += sizeOf(answer.keys.flatMap(({ siblings = [] }) => siblings));
    next = answer.next;
  }
  return { keys: rowsOf(keys), next };
}

/**
 * Reads the page that the address names.
 *
 * @param names the parts of the address that are parameters of the listing
 */
export function readPage(page, bucket, names, { key, rowsOf } = {}) {
  const parameters = Object.fromEntries(names.map((name) => [name, page.query.get(name)]));
  // Only the position comes from the link, so that a page never shows another range than its heading.
  const link = new URLSearchParams(page.query.get('cursor') ?? '');
  const position = { cursor: link.get('cursor'), after: link.get('after') };
  const path = keysPath(bucket, { ...position, ...parameters, limit: PAGE, values: true }, key);
  return readListing(path, PAGE / 2, rowsOf).catch(asResult);
}

/**
 * @param none the text for an empty listing
 * @param line draws a key
 */
export const listing = (page, { keys = [], next, following, previous, refusal }, none, line) =>
  html`<table class="listing" id="keys">
      <tbody>
        ${keys.map(line)}
      </tbody>
    </table>
    ${refusal ?? (keys.length ? nothing : empty(next ? 'Nothing found so far. The next page may have more.' : none))}
    ${pages(page, next ? { cursor: next.split('?')[1] } : following, previous)}`;

export function row(page, bucket, listed, label = nameOf(listed)) {
  const { key, keyBase64, sort, sortBase64, siblings, problem } = listed;
  const name = { key, keyBase64, sort, sortBase64 };
  const drop = page.run(async () => confirmRemoval(page, bucket, name, await read(bucket, name)));
  return html`<tr class=${isRecord(name) ? 'record' : ''}>
    <td class="key"><a class="exact" href=${linkTo(bucket, name)}>${label}</a></td>
    <td class="preview">${problem ? unreadable(problem) : preview(siblings)}</td>
    ${sizeCell(siblings)}
    <td class="number action">
      ${siblings ? html`<button class="plain" aria-label="Delete ${nameOf(name)}" @click=${drop}>Delete</button>` : nothing}
    </td>
  </tr>`;
}

const unreadable = ({ title, detail }) => html`<span class="bad" title=${detail}>${title}</span>`;

/** @param found the versions to delete */
export async function confirmRemoval(page, bucket, key, found) {
  const question = html`Delete the ${kindOf(key)} <strong>${nameOf(key)}</strong> from <strong>${bucket}</strong>?`;
  if (!(await agrees(question, 'Delete'))) return undefined;
  await remove(bucket, key, found);
  // A delete covers only what the page has read. It has succeeded, even if this read fails.
  const left = await read(bucket, key).catch(() => undefined);
  page.reload();
  return left?.versions.length
    ? `Deleted what this page showed. A newer write to the ${kindOf(key)} was kept.`
    : `Deleted the ${kindOf(key)}.`;
}
