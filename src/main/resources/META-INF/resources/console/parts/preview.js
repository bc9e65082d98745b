// Shows values, in full or as one line. JSON gets colours, and its tokens stay as they were written.

import { bytes, inOrder } from '../format.js';
import { html } from '../lib.js';
import { badge } from './frame.js';

const PREVIEW_CHARACTERS = 160;
const PREVIEW_BYTES = 12;
/** A string, with the colon that makes it a name, or a literal. The text may have been cut within a string. */
const COLOURED = /("(?:[^"\\]|\\.)*(?:"|\\?$):?|[^\s{}[\],:"]+)/;

/** @param json or the beginning of it */
export const coloured = (json) =>
  json.split(COLOURED).map((piece, index) => {
    const kind = piece[0] !== '"' ? 'literal' : piece.endsWith('":') ? 'field' : 'string';
    return index % 2 ? html`<span class=${kind}>${piece}</span>` : piece;
  });

export const looksLikeJson = (text) => /^\s*(\{\s*["}]|\[\s*[-\d"{[\]tfn])/.test(text);

/** The first bytes in hexadecimal. */
export function hex(base64, most) {
  const all = atob(base64);
  const first = [...all.slice(0, most)].map((byte) => byte.charCodeAt(0).toString(16).padStart(2, '0'));
  return first.join(' ') + (all.length > most ? ' …' : '');
}

export function oneLine(text, isJson = looksLikeJson(text)) {
  const beginning = inOrder(text.slice(0, PREVIEW_CHARACTERS));
  return html`<code>${isJson ? coloured(beginning) : beginning}${text.length > PREVIEW_CHARACTERS ? '…' : ''}</code>`;
}

/** @param siblings of a key in a listing or a stream. The preview is of the latest one */
export function preview(siblings = []) {
  const values = siblings.filter(({ deleted }) => !deleted);
  const latest = values.sort((one, other) => Date.parse(one.time) - Date.parse(other.time)).at(-1);
  if (!latest) return '';
  return [
    values.length > 1 ? badge(`${values.length} siblings`, 'alert') : '',
    latest.text === undefined ? [badge('binary'), oneLine(hex(latest.value, PREVIEW_BYTES))] : oneLine(latest.text),
  ];
}

export const sizeOf = (siblings = []) => siblings.reduce((sum, { value }) => sum + atob(value).length, 0);

export const sizeCell = (siblings) =>
  html`<td class="number quiet less">${siblings?.length ? bytes(sizeOf(siblings)) : ''}</td>`;
