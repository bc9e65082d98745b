// The keys of a bucket, and the forms to open, upload and delete them.

import { agrees } from '../dialog.js';
import { printable } from '../format.js';
import { isOfTable, isRecord, linkTo, partsOf, pathOf, withoutSort } from '../keys.js';
import { html, nothing } from '../lib.js';
import { filter, input, search, valuesOf } from '../parts/fields.js';
import { follow } from '../parts/follow.js';
import { address, asResult } from '../parts/frame.js';
import { fromFile, read, write } from '../values.js';
import { deletes } from './deletes.js';
import { listing, row } from './listing.js';
import { tableNameOf } from './properties.js';
import { readKeys } from './sorted-keys.js';

/** The page of a key shows the rest. */
const RECORDS_OF_A_KEY = 3;

export async function showKeys(page, properties) {
  const { bucket } = properties;
  const prefix = page.query.get('prefix') ?? '';
  let found;
  const running = deletes(page, bucket, prefix);
  const line = (key) => (key.isMore ? more(bucket, key) : row(page, bucket, key, partsOf(key).at(-1)));
  const draw = () =>
    page.show(
      html`<div class="main-and-side">
        <section class="panel nested">
          ${search(page, 'find-keys', filter(page, 'Key prefix', 'prefix'))}
          <p class="quiet" id="key-order">${found.summary}</p>
          ${listing(page, found, prefix ? 'No matching keys.' : 'This bucket is empty.', line)}
        </section>
        <div class="stack">
          ${isOfTable(bucket) ? ofTable(properties) : [opener(page, properties), upload(page, properties)]}
          ${running.panel()}
        </div>
      </div>`,
    );
  const list = () => readKeys(page, bucket, grouped).catch(asResult);
  await follow(page, list, (latest) => {
    found = latest;
    draw();
  });
  if (!found.refusal) running.follow(draw);
}

/** Puts a row for each key above its first few records, even if the key has no value of its own. */
function grouped(listed) {
  const rows = [];
  let last;
  let records;
  for (const each of listed) {
    const key = withoutSort(each);
    if (JSON.stringify(key) !== last) {
      last = JSON.stringify(key);
      records = 0;
      if (isRecord(each)) rows.push(key);
    }
    if (!isRecord(each) || ++records <= RECORDS_OF_A_KEY || !pathOf(key)) rows.push(each);
    else if (records === RECORDS_OF_A_KEY + 1) rows.push({ ...key, isMore: true });
  }
  return rows;
}

const more = (bucket, key) =>
  html`<tr class="record">
    <td class="key" colspan="4"><a class="quiet" href=${linkTo(bucket, key)}>All records …</a></td>
  </tr>`;

function ofTable(properties) {
  const table = tableNameOf(properties);
  const link = html`<a href=${address({ table, bucket: properties.bucket })}>${table}</a>`;
  return html`<section class="panel" id="table">
    ${table ? html`This bucket stores the DynamoDB table ${link}.` : 'This bucket belongs to a deleted DynamoDB table.'}
  </section>`;
}

function opener(page, { bucket, records }) {
  const open = (event) => {
    event.preventDefault();
    page.visit({ bucket, ...valuesOf(event.target) });
  };
  return html`<form class="panel" id="find-key" @submit=${open}>
    <h2>Open or add a key</h2>
    ${input('Key', 'key', { required: true })} ${records ? input('Sort key (optional)', 'sort') : nothing}
    <button class="second">Open</button>
  </form>`;
}

function upload(page, properties) {
  const { bucket } = properties;
  const send = page.run(async (event) => {
    const { file, 'upload-key': name } = valuesOf(event.target);
    const key = { key: name || file.name };
    const found = await read(bucket, key, properties);
    const question = html`The key <strong>${printable(key.key)}</strong> already has a value. Replace it?`;
    if (found.versions.length && !(await agrees(question, 'Replace'))) return undefined;
    await write(bucket, key, found, {
      contentType: file.type || 'application/octet-stream',
      base64: await fromFile(file),
    });
    page.reload();
    return html`Uploaded the file as <a href=${linkTo(bucket, key)}>${printable(key.key)}</a>.`;
  });
  return html`<form class="panel" id="upload" @submit=${send}>
    <h2>Upload a file</h2>
    ${input('File (up to 1 MiB)', 'file', { type: 'file', required: true })}
    ${input('Key', 'upload-key', { placeholder: 'The file name' })}
    <button class="second">Upload</button>
  </form>`;
}
