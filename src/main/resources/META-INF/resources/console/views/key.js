// One key or record: its value or siblings, its place on the ring, and what each replica holds.

import { get, Refusal } from '../api.js';
import { coloursOf } from '../colours.js';
import { agrees } from '../dialog.js';
import { html, nothing } from '../lib.js';
import { keyIn, kindOf, linkTo, nameOf, partsOf, pathOf } from '../keys.js';
import { siblings } from '../parts/siblings.js';
import { value } from '../parts/value.js';
import { whereabouts } from '../parts/whereabouts.js';
import { read, remove } from '../values.js';

export async function show(page) {
  const bucket = page.query.get('bucket') ?? '';
  const key = keyIn(page.query);
  if (!bucket || !key) {
    page.show(
      html`${search(bucket, [''])}
        <p class="quiet">
          See the value of a key, where it is on the ring, and what each replica holds of it. To look for a key, open
          its <a href="#/buckets">bucket</a>.
        </p>`,
    );
    document.getElementById(bucket ? 'key' : 'bucket').focus();
    return;
  }
  const draw = (found, place) =>
    page.show(
      html`${search(bucket, partsOf(key))}
        <div class="main-and-side">
          <div class="stack">
            ${found ? content(page, bucket, key, found) : html`<p class="quiet" role="status">Reading …</p>`}
          </div>
          ${place ?? nothing}
        </div>`,
    );
  draw();
  const [found, place, members] = await Promise.all([
    read(bucket, key),
    explain(bucket, key),
    ifAllowed('v1/cluster/members'),
  ]);
  draw(found, place && whereabouts(place, coloursOf(members?.members ?? [])));
}

function search(bucket, [name, sort = '']) {
  const find = (event) => {
    event.preventDefault();
    const fields = event.target.elements;
    const address = linkTo(fields.bucket.value, { key: fields.key.value, sort: fields.sort.value || undefined });
    if (location.hash === address) window.dispatchEvent(new HashChangeEvent('hashchange'));
    else location.hash = address;
  };
  return html`<h1 class="sr">Key</h1>
    <form class="row search" id="find-key" @submit=${find}>
      <label
        >Bucket <input id="bucket" name="bucket" .value=${bucket} autocapitalize="off" spellcheck="false" required
      /></label>
      <label class="wider"
        >Key <input id="key" name="key" .value=${name} autocapitalize="off" spellcheck="false" required
      /></label>
      <label
        >Sort key, for a record <input id="sort" name="sort" .value=${sort} autocapitalize="off" spellcheck="false"
      /></label>
      <button>Find</button>
    </form>`;
}

async function explain(bucket, key) {
  const path = pathOf(key);
  return path === undefined ? undefined : ifAllowed(`v1/explain/${encodeURIComponent(bucket)}/${path}`);
}

/** Returns undefined if the user's access key may read the value but not this. */
async function ifAllowed(path) {
  try {
    return await get(path);
  } catch (error) {
    if (error instanceof Refusal && error.status === 403) return undefined;
    throw error;
  }
}

function content(page, bucket, key, found) {
  const removal = page.run(async () => {
    if (
      !(await agrees(
        html`Delete the ${kindOf(key)} <strong>${nameOf(key)}</strong> of the bucket <strong>${bucket}</strong>?`,
        'Delete',
      ))
    )
      return undefined;
    await remove(bucket, key, found);
    page.reload();
    return `The ${kindOf(key)} is deleted.`;
  });
  const actions = { page, bucket, key, found, removal };
  return found.versions.length > 1 ? siblings(actions) : value(actions);
}
