// Scans or queries a table, and shows a page of its items with a column for each attribute.

import { printable } from '../format.js';
import { html, nothing } from '../lib.js';
import { filter, order, search, select } from '../parts/fields.js';
import { follow } from '../parts/follow.js';
import { asResult, empty } from '../parts/frame.js';
import { pages } from '../parts/pages.js';
import { oneLine } from '../parts/preview.js';
import { EXAMPLES, fromText, plain, toText } from './attributes.js';
import { call, indexesOf, keyOf, keyOfItem, placeholders } from './dynamodb.js';

const PAGE = 50;
const MAX_COLUMNS = 12;
const COMPARISONS = { '=': '=', '<': '<', '<=': '≤', '>': '>', '>=': '≥', between: 'between', begins: 'begins with' };
const NO_QUERY = { equals: '', is: '', sort: '', and: '', reverse: '', cursor: '' };

export async function showItems(page, table) {
  const index = indexesOf(table).find(({ IndexName }) => IndexName === page.query.get('index'));
  const key = partsOf(keyOf(table, index));
  let found;
  let comparison = page.query.get('is') ?? '=';
  const draw = () =>
    page.show(
      html`<section class="panel">
        ${search(page, 'query', controls(page, table, key, comparison, compare), 'Run')}
        ${found.refusal ?? results(page, table, found)}
      </section>`,
    );
  const compare = (chosen) => {
    comparison = chosen;
    draw();
  };
  const list = () => read(page, table, index, key).catch(asResult);
  await follow(page, list, (latest) => {
    found = latest;
    draw();
  });
}

/** Returns the first attribute of the partition key and of the sort key, and the further ones of the partition key. */
const partsOf = ([first, ...rest]) => [
  first,
  rest.find(({ role }) => role === 'RANGE'),
  rest.filter(({ role }) => role === 'HASH'),
];

async function read(page, table, index, [partitionKey, sortKey, further]) {
  const { equals, is = '=', sort, and = '', reverse, cursor } = Object.fromEntries(page.query);
  const common = {
    TableName: table.TableName,
    IndexName: index?.IndexName,
    Limit: PAGE,
    ExclusiveStartKey: cursor && JSON.parse(cursor),
  };
  const hasBound = sortKey && (sort !== undefined || (is === 'between' && and));
  if (equals === undefined && (hasBound || further.some((key, i) => page.query.has(`equals${i}`))))
    throw new RangeError(`This condition needs a value for ${partitionKey.name}.`);
  if (equals === undefined) return call('Scan', common);
  if (hasBound && is === 'between' && (sort === undefined || !and)) throw new RangeError('"between" needs both bounds.');
  const { parameters, name, value } = placeholders();
  const typed = (attribute, text) => value(fromText(attribute.name, attribute.type, text));
  const conditions = [`${name(partitionKey.name)} = ${typed(partitionKey, equals)}`];
  further.forEach((key, i) => conditions.push(`${name(key.name)} = ${typed(key, page.query.get(`equals${i}`) ?? '')}`));
  if (hasBound) {
    const [field, bound] = [name(sortKey.name), typed(sortKey, sort)];
    if (is === 'begins') conditions.push(`begins_with(${field}, ${bound})`);
    else if (is === 'between') conditions.push(`${field} BETWEEN ${bound} AND ${typed(sortKey, and)}`);
    else conditions.push(`${field} ${is} ${bound}`);
  }
  const KeyConditionExpression = conditions.join(' AND ');
  return call('Query', { ...common, ...parameters, KeyConditionExpression, ScanIndexForward: !reverse });
}

function controls(page, table, [partitionKey, sortKey, further], comparison, compare) {
  const sources = [['', 'Table'], ...indexesOf(table).map(({ IndexName }) => [IndexName, IndexName])];
  const noFurther = Object.fromEntries(further.map((key, i) => [`equals${i}`, '']));
  const choose = (index) => page.go({ ...NO_QUERY, ...noFurther, index });
  const sortControls = () => [
    select(sortKey.name, 'is', COMPARISONS, comparison, compare),
    filter(page, 'Value', 'sort', { placeholder: EXAMPLES[sortKey.type] ?? 'Any' }),
    comparison === 'between' ? filter(page, 'And', 'and', { required: true }) : nothing,
    order(page),
  ];
  return [
    sources.length > 1 ? select('Table or index', 'index', sources, page.query.get('index'), choose) : nothing,
    filter(page, `${partitionKey.name} equals`, 'equals', { placeholder: 'Any' }),
    further.map(({ name }, i) => filter(page, `${name} equals`, `equals${i}`)),
    sortKey ? sortControls() : nothing,
  ];
}

function results(page, table, { Items, LastEvaluatedKey }) {
  const keys = keyOf(table).map(({ name }) => name);
  const names = [...new Set([...keys, ...Items.flatMap(Object.keys).sort()])];
  const columns = names.slice(0, MAX_COLUMNS);
  const cell = (item, name) => {
    if (keys.includes(name))
      return html`<td>
        <a class="exact" href=${table.linkTo(keyOfItem(table, item))}>${printable(toText(item[name]))}</a>
      </td>`;
    return html`<td class="preview">${Object.hasOwn(item, name) ? oneLine(plain(item[name]), true) : nothing}</td>`;
  };
  const isQuery = page.query.has('equals');
  return html`<div class="row spread centred">
      <span class="quiet" id="operation">
        ${isQuery ? 'Query' : 'Scan'}
        results${isQuery ? '' : ', not sorted'}${names.length > MAX_COLUMNS ? '. Open an item to see all its attributes.' : ''}
      </span>
      <a class="button second" id="new-item" href=${table.linkTo({})}>New item</a>
    </div>
    <div class="wide">
      <table class="grid" id="items">
        <thead>
          <tr>
            ${columns.map((name) => html`<th>${printable(name)}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${Items.map(
            (item) =>
              html`<tr>
                ${columns.map((name) => cell(item, name))}
              </tr>`,
          )}
        </tbody>
      </table>
    </div>
    ${Items.length ? nothing : empty(isQuery ? 'No matching items.' : 'No items.')}
    ${pages(page, LastEvaluatedKey && { cursor: JSON.stringify(LastEvaluatedKey) })}`;
}
