// The keys of a bucket, its properties, and what can be done with all of it.

import { get, request } from '../api.js';
import { agrees } from '../dialog.js';
import { html, nothing } from '../lib.js';
import { isOfTable, kindOf, linkTo, nameOf } from '../keys.js';
import { download, fromFile, read, remove, write } from '../values.js';
import { deletes } from './deletes.js';
import { pages } from './pages.js';

const PAGE = 50;
/** A page of a listing may be short, or even empty, if most of its keys are deleted. */
const MAX_READS = 10;

const POLICIES = {
  siblings: 'keep them all, as siblings',
  'last-write-wins': 'keep the latest one',
  merge: 'merge them (JSON documents)',
  strong: 'allow none (a strong bucket)',
};

const TABLE = html`<section class="panel" id="table">
  <h2>A table</h2>
  <p>This bucket belongs to a table. Change the table and its items through DynamoDB's API.</p>
</section>`;

export async function showBucket(page, bucket) {
  const path = `v1/kv/${encodeURIComponent(bucket)}`;
  const prefix = page.query.get('prefix') ?? '';
  if (!document.getElementById('keys')) page.show(html`<p class="quiet" role="status">Reading …</p>`);
  const [properties, { keys, next }] = await Promise.all([
    get(`v1/buckets/${encodeURIComponent(bucket)}`),
    readKeys(
      page.query.get('cursor') ?? `${path}?limit=${PAGE}${prefix ? `&prefix=${encodeURIComponent(prefix)}` : ''}`,
    ),
  ]);
  const running = deletes(page, bucket, prefix);
  const draw = () => page.show(view(page, properties, prefix, keys, next, running));
  draw();
  running.follow(draw);
}

async function readKeys(first) {
  const keys = [];
  let next = first;
  for (let reads = 0; next && keys.length < PAGE / 2 && reads < MAX_READS; reads++) {
    const answer = await get(next);
    keys.push(...answer.keys);
    next = answer.next;
  }
  return { keys, next };
}

function view(page, properties, prefix, keys, next, running) {
  const { bucket } = properties;
  const search = (event) => {
    event.preventDefault();
    page.go({ prefix: event.target.elements.prefix.value, cursor: '' });
  };
  return html`<h1><a href="#/buckets">Buckets</a> / ${bucket}</h1>
    <div class="main-and-side">
      <div>
        <form class="row search" id="find-keys" @submit=${search}>
          <label
            >Keys that begin with
            <input id="prefix" name="prefix" .value=${prefix} autocapitalize="off" spellcheck="false" /></label
          ><button>Search</button>
        </form>
        <section class="panel">
          <table id="keys">
            <tbody>
              ${keys.map((key) => row(page, bucket, key))}
            </tbody>
          </table>
          ${keys.length ? nothing : html`<p>${next ? 'No keys so far.' : 'No keys.'}</p>`}
        </section>
        ${pages(page, next && { cursor: next })}
      </div>
      <div class="stack">
        ${isOfTable(bucket) ? TABLE : [upload(page, bucket), settings(page, properties)]}${running.panel()}
      </div>
    </div>`;
}

function row(page, bucket, key) {
  const name = nameOf(key);
  const save = page.run(async () => {
    const { versions } = await read(bucket, key);
    if (versions.length === 1) download(versions[0], name);
    else location.hash = linkTo(bucket, key);
  });
  const drop = page.run(async () => {
    if (!(await agrees(html`Delete the ${kindOf(key)} <strong>${name}</strong>?`, 'Delete'))) return undefined;
    await remove(bucket, key, await read(bucket, key));
    page.reload();
    return `The ${kindOf(key)} is deleted.`;
  });
  return html`<tr>
    <td><a href=${linkTo(bucket, key)}>${name}</a></td>
    <td class="number">
      <button class="plain" aria-label="Download ${name}" @click=${save}>Download</button>
      <button class="plain bad" aria-label="Delete ${name}" @click=${drop}>Delete</button>
    </td>
  </tr>`;
}

function upload(page, bucket) {
  const send = page.run(async (event) => {
    const form = event.target;
    const [file] = form.elements.file.files;
    const key = { key: form.elements.key.value || file.name };
    const found = await read(bucket, key);
    if (
      found.versions.length &&
      !(await agrees(html`The key <strong>${key.key}</strong> has a value. Replace it?`, 'Replace'))
    )
      return undefined;
    await write(bucket, key, found, {
      contentType: file.type || 'application/octet-stream',
      base64: await fromFile(file),
    });
    form.reset();
    page.reload();
    return html`The file is stored as <a href=${linkTo(bucket, key)}>${key.key}</a>.`;
  });
  return html`<form class="panel" id="upload" @submit=${send}>
    <h2>Upload a value</h2>
    <label>File, up to 1 MiB <input id="file" type="file" name="file" required /></label>
    <label
      >Key
      <input id="upload-key" name="key" placeholder="the file's name" autocapitalize="off" spellcheck="false" /></label
    ><button>Upload</button>
  </form>`;
}

function settings(page, { bucket, conflictPolicy, resolve, n, r, w, ttlSeconds, records }) {
  const save = page.run(async (event) => {
    const fields = event.target.elements;
    const policy = fields.policy.value;
    const question =
      'The latest write will replace all others for good, also those that are siblings now. Is that what you want?';
    if (policy === 'last-write-wins' && policy !== conflictPolicy && !(await agrees(question, 'Keep the latest')))
      return undefined;
    const forGood = 'The bucket will stay strong for good, and its keys will need more than half of their owners.';
    if (policy === 'strong' && policy !== conflictPolicy && !(await agrees(forGood, 'Make it strong'))) return undefined;
    const addsRecords = fields.records.checked && !records;
    const stays = 'The bucket will allow records for good, and the cluster will refuse nodes with an older program.';
    if (addsRecords && !(await agrees(stays, 'Allow records'))) return undefined;
    const shown = { conflictPolicy, resolve, r, w, ttlSeconds };
    const wanted = {
      conflictPolicy: policy,
      resolve: fields.resolve.value,
      r: Number(fields.r.value),
      w: Number(fields.w.value),
      ttlSeconds: Number(fields.ttl.value),
      ...(addsRecords ? { records: true } : {}),
    };
    // Only the edits, so that the form does not undo what others have set since it was shown.
    const edits = Object.entries(wanted).filter(([name, value]) => value !== shown[name]);
    await request(`v1/buckets/${encodeURIComponent(bucket)}`, { method: 'PUT', json: Object.fromEntries(edits) });
    page.reload();
    return 'The properties are saved. All nodes know them in a moment.';
  });
  return html`<form class="panel" id="properties" @submit=${save}>
    <h2>Properties</h2>
    <label
      >Of concurrent writes
      <select id="policy" name="policy">
        ${Object.entries(POLICIES).map(
          ([name, text]) => html` <option value=${name} ?selected=${name === conflictPolicy}>${text}</option>`,
        )}
      </select></label
    >
    <label
      >Readers of siblings get
      <select id="resolve" name="resolve">
        <option value="siblings" ?selected=${resolve === 'siblings'}>all of them</option>
        <option value="latest" ?selected=${resolve === 'latest'}>the latest value</option>
      </select></label
    >
    <div class="row">
      <label
        >Copies read (R) <input id="r" name="r" type="number" min="1" max=${n} .value=${String(r)} required
      /></label>
      <label
        >Copies written (W) <input id="w" name="w" type="number" min="1" max=${n} .value=${String(w)} required
      /></label>
    </div>
    <p class="quiet">Each value has ${n} copies. A request waits for so many of them.</p>
    <label
      >Seconds to live; 0 is for ever
      <input id="ttl" name="ttl" type="number" min="0" .value=${String(ttlSeconds)} required
    /></label>
    <label
      ><input id="records" name="records" type="checkbox" .checked=${records} ?disabled=${records} />Sorted records
      beneath keys</label
    >
    <button>Save</button>
  </form>`;
}
