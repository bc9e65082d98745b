// One DynamoDB table, with a tab each for its items, for statements, its schema and its changes.

import { showBucket } from '../buckets/bucket.js';
import { kindBadge } from '../buckets/properties.js';
import { html, nothing } from '../lib.js';
import { note } from '../notes.js';
import { address, badge, heading, showTab } from '../parts/frame.js';
import { TYPES } from './attributes.js';
import { showChanges } from './changes.js';
import { call, indexesOf, keyOf } from './dynamodb.js';
import { showItem } from './item.js';
import { showItems } from './items.js';
import { showStatements } from './statements.js';

export async function showTable(page, name) {
  // The list of buckets knows where the table is stored. DynamoDB's API does not say.
  const bucket = page.query.get('bucket') ?? undefined;
  const query = { table: name, bucket };
  let description;
  try {
    description = (await call('DescribeTable', { TableName: name })).Table;
  } catch (error) {
    if (error.type !== 'UnknownOperationException' || !bucket) throw error;
    note('view', `${error.message} Until then, the console shows the table's items as they are stored.`, 'info');
    return showBucket(page, bucket);
  }
  const table = { ...description, query, linkTo: (key) => address({ ...query, item: JSON.stringify(key) }) };
  if (page.query.has('item')) return showItem(page, table);
  const { Tags = [] } = await call('ListTagsOfResource', { ResourceArn: table.TableArn });
  const isAlwaysWritable = Tags.some(({ Key, Value }) => Key === 'gramme:always-writable' && Value === 'true');
  const head = heading([[name]], [kindBadge('table'), isAlwaysWritable ? badge('always writable') : nothing]);
  const tabs = { Items: showItems, PartiQL: showStatements, Schema: showSchema, Changes: showChanges };
  return showTab(page, head, query, tabs, { ...table, isAlwaysWritable });
}

function showSchema(page, table) {
  const attribute = (key) => html`<div><code>${key.name}</code> <span class="quiet">${TYPES[key.type]}</span></div>`;
  const row = (index) => {
    const [partitionKey, sortKey] = ['HASH', 'RANGE'].map((kind) => keyOf(table, index).filter(({ role }) => role === kind));
    const isReady = (index.IndexStatus ?? 'ACTIVE') === 'ACTIVE';
    return html`<tr>
      <td>
        <strong>${index.IndexName ?? 'Table'}</strong>${isReady ? nothing : html`<small class="warn">Building</small>`}
      </td>
      <td>${partitionKey.map(attribute)}</td>
      <td>${sortKey.length ? sortKey.map(attribute) : '–'}</td>
    </tr>`;
  };
  const { bucket } = table.query;
  page.show(
    html`<section class="panel slim" id="schema">
      <table>
        <thead>
          <tr>
            <th>Table or index</th>
            <th>Partition key</th>
            <th>Sort key</th>
          </tr>
        </thead>
        <tbody>
          ${[table, ...indexesOf(table)].map(row)}
        </tbody>
      </table>
      ${bucket ? html`<p><a href=${address({ bucket })}>Open the underlying bucket</a> to see replicas and locks.</p>` : nothing}
    </section>`,
  );
}
