// The secondary indexes of a bucket: their build progress, queries, and the forms to add and drop them.

import { get } from '../api.js';
import { agrees } from '../dialog.js';
import { html, nothing } from '../lib.js';
import { filter, input, order, search, select, valuesOf } from '../parts/fields.js';
import { follow } from '../parts/follow.js';
import { empty } from '../parts/frame.js';
import { keysPath, listing, readPage, row } from './listing.js';
import { propertiesOf, setProperties } from './properties.js';
import { range } from './records.js';

const BUILDING_MILLIS = 1000;
const REFRESH_MILLIS = 3000;
const READY = 100;
const NO_QUERY = { equals: '', from: '', to: '', prefix: '', reverse: '', cursor: '' };

export async function showIndexes(page, { bucket }) {
  const percents = new Map();
  const read = async () => {
    const { indexes = {} } = await propertiesOf(bucket);
    const names = Object.keys(indexes);
    for (const name of percents.keys()) if (!names.includes(name)) percents.delete(name);
    // The node audits each refusal, so an index that the access key may not query is asked only once.
    const building = names.filter((name) => !percents.has(name) || percents.get(name) < READY);
    await Promise.all(building.map(async (name) => percents.set(name, await percentBuilt(bucket, name))));
    return indexes;
  };
  let indexes = await read();
  let found;
  const draw = () => {
    const names = Object.keys(indexes);
    const chosen = names.find((name) => name === page.query.get('index')) ?? names[0];
    page.show(
      html`<div class="main-and-side">
        <div class="stack">
          ${list(page, bucket, indexes, percents)}
          ${chosen === undefined ? nothing : query(page, bucket, indexes, chosen, found)}
        </div>
        ${adder(page, bucket)}
      </div>`,
    );
  };
  const readResult = () => readPage(page, bucket, ['index', 'equals', 'from', 'to', 'prefix', 'reverse']);
  const drawResult = (latest) => {
    found = latest;
    draw();
  };
  const show = () =>
    !found && page.query.has('equals') && percents.get(page.query.get('index')) === READY
      ? follow(page, readResult, drawResult)
      : draw();
  await show();
  page.every(0, async () => {
    await page.pause([...percents.values()].some((percent) => percent < READY) ? BUILDING_MILLIS : REFRESH_MILLIS);
    if (page.signal.aborted) return;
    indexes = await read();
    await show();
  });
}

/** A query reports the progress of an index that is not ready. Returns undefined if the access key may not query. */
const percentBuilt = (bucket, index) =>
  get(keysPath(bucket, { index, equals: '0', limit: 1 })).then(
    () => READY,
    (error) => {
      if (error.type?.endsWith(':index-not-built')) return Number(error.message.match(/(\d+)%/)?.[1] ?? 0);
      if (error.status !== 403) throw error;
      return undefined;
    },
  );

/** A request replaces all indexes, so this reads them again, in case somebody has added one since the page loaded. */
async function change(page, bucket, edit) {
  const indexes = new Map(Object.entries((await propertiesOf(bucket)).indexes ?? {}));
  edit(indexes);
  await setProperties(bucket, { indexes: Object.fromEntries(indexes) });
  page.go({ ...NO_QUERY, index: '' });
}

function list(page, bucket, indexes, percents) {
  const line = ([name, fields]) => {
    const drop = page.run(async () => {
      if (!(await agrees(html`Drop the index <strong>${name}</strong>? Queries that use it will fail.`, 'Drop')))
        return undefined;
      await change(page, bucket, (all) => all.delete(name));
      return `Dropped the index ${name}.`;
    });
    return html`<tr id="index-${name}">
      <td class="key"><strong>${name}</strong></td>
      <td>
        <code>${fields[0]}</code>${fields[1] === undefined ? nothing : html`, sorted by <code>${fields[1]}</code>`}
      </td>
      <td class="when">${state(percents.get(name))}</td>
      <td class="number action"><button class="plain" aria-label="Drop ${name}" @click=${drop}>Drop</button></td>
    </tr>`;
  };
  return html`<section class="panel" id="indexes">
    <h2>Indexes</h2>
    <table class="listing">
      <tbody>
        ${Object.entries(indexes).map(line)}
      </tbody>
    </table>
    ${percents.size ? nothing : empty('No indexes yet. An index finds values by a JSON field.')}
  </section>`;
}

function state(percent) {
  if (percent === undefined) return nothing;
  if (percent === READY) return html`<span class="state good">Ready</span>`;
  return html`Building, ${percent}% <progress max=${READY} .value=${percent} aria-label="Build progress"></progress>`;
}

function query(page, bucket, indexes, chosen, found) {
  const [first, second] = indexes[chosen];
  const names = Object.keys(indexes).map((name) => [name, name]);
  const controls = [
    select('Index', 'index', names, chosen, (index) => page.go({ ...NO_QUERY, index })),
    filter(page, `${first} equals`, 'equals', { required: true }),
    second === undefined ? nothing : [order(page), html`<span class="break"></span>`, range(page)],
  ];
  return html`<section class="panel">
    <h2>Query</h2>
    ${search(page, 'query', controls, 'Query')}
    ${found ? listing(page, found, 'No matching keys.', (key) => row(page, bucket, key)) : nothing}
  </section>`;
}

function adder(page, bucket) {
  const add = page.run(async (event) => {
    const { 'index-name': name, field, 'sort-field': sortField } = valuesOf(event.target);
    await change(page, bucket, (all) => {
      if (all.has(name)) throw new RangeError(`The index ${name} already exists.`);
      all.set(name, sortField ? [field, sortField] : [field]);
    });
    return `Added the index ${name}.`;
  });
  return html`<form class="panel" id="add-index" @submit=${add}>
    <h2>Add an index</h2>
    ${input('Name', 'index-name', { required: true, placeholder: 'city' })}
    ${input('Field', 'field', {
      required: true,
      placeholder: '/address/city',
      hint: 'A JSON Pointer. /tags/~* indexes each element of an array.',
    })}
    ${input('Sort field (optional)', 'sort-field', { placeholder: '/created' })}
    <button>Add index</button>
  </form>`;
}
