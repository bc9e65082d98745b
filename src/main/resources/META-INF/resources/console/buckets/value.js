// A single value, and the form to edit it.

import { agrees } from '../dialog.js';
import { linesOf, withLineEndsOf } from '../diff.js';
import { bytes, duration, time } from '../format.js';
import { isOfTable, kindOf, nameOf } from '../keys.js';
import { html, nothing } from '../lib.js';
import { input, valuesOf } from '../parts/fields.js';
import { coloured, hex, looksLikeJson } from '../parts/preview.js';
import { download, kept, read, write } from '../values.js';

/** The page shows at most this much of a value. */
export const SHOWN_CHARACTERS = 20_480;
export const SHOWN_BYTES = 256;

export function value(subject) {
  const { bucket, key, found, removal } = subject;
  const [only] = found.versions;
  if (!only) return missing(subject);
  const isCut = only.text?.length > SHOWN_CHARACTERS;
  return html`<section class="panel" id="value">
      <h2>Value</h2>
      ${facts(only)}
      <pre id="text">${only.text === undefined ? hex(only.base64, SHOWN_BYTES) : shown(only.text, isCut)}</pre>
      ${isCut ? html`<p class="quiet">Showing the first ${bytes(SHOWN_CHARACTERS)}. Download the value to see the rest.</p>` : nothing}
      <div class="row buttons">
        <button class="second" id="download" @click=${() => download(only, nameOf(key))}>Download</button>
        <button class="danger" id="delete" @click=${removal}>Delete</button>
      </div>
    </section>
    ${
      only.text === undefined || isOfTable(bucket)
        ? nothing
        : html`<details class="panel" id="change">
            <summary>Edit the value</summary>
            ${editor(subject, 'New value', only.text, kept(only))}
          </details>`
    }`;
}

function shown(text, isCut) {
  if (isCut) return text.slice(0, SHOWN_CHARACTERS);
  return looksLikeJson(text) ? coloured(linesOf(text).join('\n')) : text;
}

function missing(subject) {
  const { bucket, key, properties, hasOnlyRecords } = subject;
  const contentType = properties.conflictPolicy === 'merge' ? 'application/json' : 'text/plain';
  const form = isOfTable(bucket) ? nothing : editor(subject, 'New value', '', { contentType });
  if (hasOnlyRecords)
    return form === nothing
      ? nothing
      : html`<details class="panel" id="change">
          <summary>Add a value to the key itself</summary>
          ${form}
        </details>`;
  const [verdict, reason] = subject.found.unconfirmed
    ? ['may have a value', 'None was found, but this node can reach none of its owners.']
    : ['has no value', 'It was never written, has been deleted, or has expired.'];
  return html`<section class="panel" id="value">
    <h2>This ${kindOf(key)} ${verdict}</h2>
    <p class="quiet">${reason}</p>
    ${form}
  </section>`;
}

export const facts = (version) =>
  factList([
    ['Size', bytes(version.size)],
    ['Content type', [version.contentType, version.contentEncoding].filter(Boolean).join(', ')],
    ['Written', html`<time datetime=${version.time}>${time(version.time)}</time>`],
    ['Expires', version.expires ? `in ${duration((Date.parse(version.expires) - Date.now()) / 1000)}` : 'never'],
    ...Object.entries(version.metadata ?? {}),
  ]);

const factList = (pairs) =>
  html`<dl class="facts">
    ${pairs.map(
      ([name, fact]) =>
        html`<div>
          <dt>${name}</dt>
          <dd>${fact}</dd>
        </div>`,
    )}
  </dl>`;

function isInvalidJson(contentType, text) {
  try {
    if (/[/+]json\s*(;|$)/i.test(contentType)) JSON.parse(text);
    return false;
  } catch {
    return true;
  }
}

/** Writes the content. If somebody has written since the page read the key, the user chooses between the two. */
async function replaces({ bucket, key, found, properties }, content) {
  try {
    await write(bucket, key, found, content);
    return true;
  } catch (error) {
    if (error.status !== 412) throw error;
  }
  const latest = await read(bucket, key, properties);
  const theirs = latest.versions.map(({ text, base64 }) =>
    text === undefined ? hex(base64, SHOWN_BYTES) : text.slice(0, SHOWN_CHARACTERS),
  );
  const question = html`Another client has ${theirs.length ? 'changed' : 'deleted'} this ${kindOf(key)}.
    ${theirs.map((each) => html`<pre class="theirs">${each}</pre>`)} Write your value instead?
    <pre>${content.text.slice(0, SHOWN_CHARACTERS)}</pre>`;
  return (await agrees(question, 'Write mine')) && replaces({ bucket, key, found: latest, properties }, content);
}

/**
 * @param text the initial text
 * @param base the fields that the new value inherits, unless the form overrides them
 */
export function editor(subject, label, text, base) {
  const { page } = subject;
  const save = page.run(async (event) => {
    const { 'new-type': contentType, 'new-ttl': seconds } = valuesOf(event.target);
    const edited = event.target.elements.text.value;
    if (isInvalidJson(contentType, edited) && !(await agrees('This is not valid JSON. Save it anyway?', 'Save'))) return undefined;
    const { expires, ttl, ...others } = base;
    const expiry = seconds ? { ttl: Number(seconds) ? seconds : 'never' } : { expires, ttl };
    const content = { ...others, ...expiry, contentType, text: withLineEndsOf(text, edited) };
    if (!(await replaces(subject, content))) return undefined;
    page.reload();
    return 'Saved the value.';
  });
  const placeholder = base.expires ? 'Unchanged' : base.ttl ? 'Never expires' : "The bucket's default";
  return html`<form id="write" @submit=${save}>
    <label>${label} <textarea id="new-text" name="text" spellcheck="false" .value=${text}></textarea></label>
    <div class="row">
      ${input('Content type', 'new-type', { value: base.contentType, required: true })}
      ${input('TTL in seconds (0 for none)', 'new-ttl', { type: 'number', min: 0, placeholder })}
      <button id="save">Save</button>
    </div>
  </form>`;
}
