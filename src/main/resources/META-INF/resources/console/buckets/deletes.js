// Deletes many keys of a bucket, and shows how far such deletes are.

import { get, request } from '../api.js';
import { agrees } from '../dialog.js';
import { count, printable } from '../format.js';
import { html, nothing } from '../lib.js';
import { nameOf } from '../keys.js';

const REFRESH_MILLIS = 1000;
const SHOWN = 3;

const isOfRecords = ({ key, keyBase64 }) => key !== undefined || keyBase64 !== undefined;

/** A bound is percent-encoded as in a query. */
const bound = (word, encoded) => (encoded ? ` ${word} ${printable(new URLSearchParams(`b=${encoded}`).get('b'))}` : '');

function rangeOf(status) {
  if (isOfRecords(status))
    return `records of ${nameOf(status)}${bound('from', status.from)}${bound('before', status.to)}`;
  if (status.prefixBase64) return `${status.prefixBase64} (Base64)…`;
  return status.prefix ? `${printable(status.prefix)}…` : 'all keys';
}

export function deletes(page, bucket, prefix) {
  const path = encodeURIComponent(bucket);
  const what = prefix
    ? html`all keys with the prefix <strong>${printable(prefix)}</strong>`
    : html`<strong>all keys</strong>`;
  let known = [];

  const begin = page.run(async () => {
    if (
      !(await agrees(
        html`Delete ${what} from <strong>${bucket}</strong>? This runs in the background and can't be undone.`,
        'Delete',
      ))
    )
      return;
    await request(`v1/kv/${path}?${prefix ? `prefix=${encodeURIComponent(prefix)}` : 'all=true'}`, {
      method: 'DELETE',
    });
    page.reload();
  });

  /** Asks again until none is running, and then shows the keys that are left. */
  async function follow(draw) {
    let hasRun = false;
    while (!page.signal.aborted) {
      // A key that may not list them sees the bucket all the same.
      const { deletes: all } = await get(`v1/deletes/${path}`).catch(() => ({ deletes: known }));
      known = all;
      draw();
      if (!known.some((each) => each.state === 'running')) break;
      hasRun = true;
      await page.pause(REFRESH_MILLIS);
    }
    if (hasRun && !page.signal.aborted) page.reload();
  }

  const cancel = ({ link }) =>
    page.run(async () => {
      await request(link, { method: 'DELETE' });
      return 'Cancelled the delete.';
    });

  const line = (each) =>
    html`<li>
      <progress max="1" .value=${each.progress} aria-label="Progress"></progress>
      ${rangeOf(each)}: ${count(each.deleted, isOfRecords(each) ? 'record' : 'key')} deleted,
      ${each.state}${each.waitingFor ? html`. ${each.waitingFor}` : nothing}
      ${each.state === 'running' ? html`<button class="plain" @click=${cancel(each)}>Cancel</button>` : nothing}
    </li>`;

  return {
    follow,
    panel: () =>
      html`<section class="panel" id="deletes">
        <h2>Bulk delete</h2>
        ${
          known.length
            ? html`<ul class="plain">
                ${known.slice(0, SHOWN).map(line)}
              </ul>`
            : nothing
        }
        <button class="danger" id="delete-many" @click=${begin}>
          ${prefix ? 'Delete all keys with this prefix' : 'Delete all keys'}
        </button>
      </section>`,
  };
}
