// Concurrent versions side by side, with their differences, and the form to merge them.

import { linesOf, ownLines } from '../diff.js';
import { bytes, count } from '../format.js';
import { html, nothing } from '../lib.js';
import { nameOf } from '../keys.js';
import { merged } from '../merge.js';
import { download, kept, write } from '../values.js';
import { editor, facts, SHOWN_CHARACTERS } from './value.js';

const SHOWN_SIBLINGS = 12;
const ALL_SIBLINGS =
  'This proposal has the fields and list elements of all siblings. Where they contradict each other, it has the latest value.';
const ONLY_LATEST = "These siblings can't be combined, so this proposal is only the latest one.";

/** The name of a version on this page: A, B, C … */
export const letter = (index) => (index < 26 ? String.fromCharCode(65 + index) : String(index + 1));

export function siblings({ page, bucket, key, found, removal }) {
  const { versions } = found;
  const shown = versions.slice(0, SHOWN_SIBLINGS);
  const lines = shown.map(({ text }) => linesOf((text ?? '').slice(0, SHOWN_CHARACTERS)));
  const texts = versions.filter((version) => !version.deleted).map((version) => version.text);
  const latest = versions.findLast((version) => !version.deleted);
  const isText = texts.length && !texts.includes(undefined);
  const proposal = isText ? merged(texts) : undefined;
  const keep = (version) =>
    page.run(async () => {
      await write(bucket, key, found, { ...kept(version), base64: version.base64 });
      page.reload();
      return 'The key has this value now, and no siblings.';
    });
  return html`<section class="panel" id="siblings">
      <h2>${nameOf(key)} has ${count(versions.length, 'sibling')}</h2>
      <p class="quiet">
        Several clients wrote this key, and none had seen the others' writes. Gramme keeps them all until somebody
        decides. Marked lines are in one of them only.
      </p>
      <div class="columns">
        ${shown.map(
          (version, index) =>
            html`<article class="sibling" id="sibling-${letter(index)}">
              <h3>${letter(index)}</h3>
              ${
                version.deleted
                  ? html`<p>deleted</p>`
                  : html`${facts(version)}
                      <pre>${version.text === undefined ? 'no text' : marked(lines, index)}</pre>
                      ${version.text?.length > SHOWN_CHARACTERS ? html`<p class="quiet">the first ${bytes(SHOWN_CHARACTERS)}</p>` : nothing}
                      <div class="row buttons">
                        <button class="second" @click=${keep(version)}>Keep only ${letter(index)}</button>
                        <button class="plain" @click=${() => download(version, `${nameOf(key)} ${letter(index)}`)}>
                          Download
                        </button>
                      </div>`
              }
            </article>`,
        )}
      </div>
      ${versions.length > shown.length ? html`<p>${count(versions.length - shown.length, 'more sibling')} of this key.</p>` : nothing}
    </section>
    <section class="panel" id="merge">
      <h2>Merge them</h2>
      ${
        isText
          ? html`<p class="quiet">
                ${proposal === undefined ? ONLY_LATEST : ALL_SIBLINGS} Correct it, and write it: it replaces exactly
                these siblings.
              </p>
              ${editor({ page, bucket, key, found, text: proposal ?? latest.text, base: kept(latest), action: 'Write the merged value' })}`
          : html`<p>Not all siblings are text. Keep one of them, or merge them in your program.</p>`
      }
      <p><button class="danger" id="delete" @click=${removal}>Delete all siblings</button></p>
    </section>`;
}

function marked(lines, index) {
  const others = lines.filter((other, place) => place !== index);
  const isOwn = ownLines(lines[index], others);
  return lines[index].map((line, place) => [isOwn[place] ? html`<mark>${line}</mark>` : line, '\n']);
}
