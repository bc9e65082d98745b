// A single value, and the form to change it.

import { bytes, duration, time } from '../format.js';
import { html, nothing } from '../lib.js';
import { isOfTable, nameOf } from '../keys.js';
import { download, kept, write } from '../values.js';
import { linesOf, withLineEndsOf } from '../diff.js';

/** A browser shows this much text at once. */
export const SHOWN_CHARACTERS = 20_480;

export function value({ page, bucket, key, found, removal }) {
  const [only] = found.versions;
  if (!only) {
    return html`<section class="panel" id="value">
      <h2>${nameOf(key)} has no value</h2>
      <p class="quiet">It was never written, or was deleted, or has expired.</p>
      ${
        isOfTable(bucket)
          ? nothing
          : editor({ page, bucket, key, found, text: '', base: { contentType: 'text/plain' }, action: 'Write' })
      }
    </section>`;
  }
  const isCut = only.text?.length > SHOWN_CHARACTERS;
  return html`<section class="panel" id="value">
      <h2>${nameOf(key)}</h2>
      ${facts(only)}
      <pre id="text">
${
          only.text === undefined
            ? 'These bytes are no text. Download them to see them.'
            : isCut
              ? only.text.slice(0, SHOWN_CHARACTERS)
              : linesOf(only.text).join('\n')
        }</pre>
      ${isCut ? html`<p class="quiet">These are the first ${bytes(SHOWN_CHARACTERS)}. Download the value to see all of it.</p>` : nothing}
      <div class="row buttons">
        <button class="second" id="download" @click=${() => download(only, nameOf(key))}>Download</button>
        <button class="danger" id="delete" @click=${removal}>Delete</button>
      </div>
    </section>
    ${
      only.text === undefined || isOfTable(bucket)
        ? nothing
        : html`<details class="panel" id="change">
            <summary>Change the value</summary>
            ${editor({ page, bucket, key, found, text: only.text, base: kept(only), action: 'Write' })}
          </details>`
    }`;
}

/** What is known of a version beside its bytes. */
export const facts = (version) =>
  html`<dl class="facts">
    <div>
      <dt>Size</dt>
      <dd>${bytes(version.size)}</dd>
    </div>
    <div>
      <dt>Type</dt>
      <dd>${version.contentType}${version.contentEncoding ? `, ${version.contentEncoding}` : ''}</dd>
    </div>
    <div>
      <dt>Written</dt>
      <dd><time datetime=${version.time}>${time(version.time)}</time></dd>
    </div>
    <div>
      <dt>Expires</dt>
      <dd>${version.expires ? `in ${duration((Date.parse(version.expires) - Date.now()) / 1000)}` : 'never'}</dd>
    </div>
    ${Object.entries(version.metadata ?? {}).map(
      ([name, text]) =>
        html`<div>
          <dt>${name}</dt>
          <dd>${text}</dd>
        </div>`,
    )}
  </dl>`;

/**
 * @param text to begin with
 * @param base the fields that the new value takes over, unless the form says something else
 * @param action the word on the button
 */
export function editor({ page, bucket, key, found, text, base, action }) {
  const save = page.run(async (event) => {
    const fields = event.target.elements;
    const { expires, ttl, ...others } = base;
    const lifetime = fields.ttl.value ? { ttl: fields.ttl.value } : expires ? { expires } : ttl ? { ttl } : {};
    await write(bucket, key, found, {
      ...others,
      ...lifetime,
      contentType: fields.type.value,
      text: withLineEndsOf(text, fields.text.value),
    });
    page.reload();
    return 'The value is written.';
  });
  return html`<form id="write" @submit=${save}>
    <label
      >${action === 'Write' ? 'New value' : 'Merged value'}
      <textarea id="new-text" name="text" spellcheck="false" .value=${text}></textarea>
    </label>
    <div class="row">
      <label>Type <input id="new-type" name="type" .value=${base.contentType} required /></label>
      <label
        >Seconds to live
        <input
          id="new-ttl"
          name="ttl"
          type="number"
          min="1"
          placeholder=${base.expires ? 'as before' : (base.ttl ?? 'as the bucket says')}
      /></label>
      <button id="save">${action}</button>
    </div>
  </form>`;
}
