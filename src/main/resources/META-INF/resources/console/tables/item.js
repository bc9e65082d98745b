// One item of a table, as a form with a row for each attribute.

import { agrees } from '../dialog.js';
import { withLineEndsOf } from '../diff.js';
import { printable } from '../format.js';
import { html, nothing } from '../lib.js';
import { address, empty, heading } from '../parts/frame.js';
import { EXAMPLES, fromText, nameOfItem, toText, typeOf, TYPES } from './attributes.js';
import { call, keyOf, keyOfItem } from './dynamodb.js';
import { createItem, updateItem } from './writes.js';

/** The address has the item's key, which is empty for a new item. */
export async function showItem(page, table) {
  const { TableName } = table;
  const Key = JSON.parse(page.query.get('item'));
  const isNew = !Object.keys(Key).length;
  const head = heading([[TableName, address(table.query)], [isNew ? 'New item' : nameOfItem(Key)]]);
  const { Item } = isNew ? {} : await call('GetItem', { TableName, Key, ConsistentRead: true });
  if (!isNew && !Item) {
    page.show(
      html`${head}
        <section class="panel">${empty('This item does not exist.')}</section>`,
    );
    return;
  }
  const rows = rowsOf(table, Item);
  const save = page.run(async () => {
    const edited = attributesOf(rows);
    await (Item ? updateItem(table, Item, edited) : createItem(table, edited));
    page.go({ item: JSON.stringify(keyOfItem(table, Object.fromEntries(edited))) });
    return 'Saved the item.';
  });
  const remove = page.run(async () => {
    if (!(await agrees(html`Delete the item <strong>${printable(nameOfItem(Key))}</strong>?`, 'Delete')))
      return undefined;
    await call('DeleteItem', { TableName, Key });
    page.visit(table.query);
    return 'Deleted the item.';
  });
  const add = () => {
    rows.push({ name: '', type: 'S', text: '' });
    draw();
    document.querySelector('.attribute:last-child input').focus();
  };
  const draw = () =>
    page.show(
      html`${head}
        <form class="panel" id="item" @submit=${save}>
          <div>${rows.map((row) => (row.isRemoved ? nothing : line(row, draw)))}</div>
          <div class="row buttons">
            <button id="save">Save</button>
            <button type="button" class="second" id="add-attribute" @click=${add}>Add an attribute</button>
            ${Item ? html`<button type="button" class="danger" id="delete" @click=${remove}>Delete</button>` : nothing}
          </div>
        </form>`,
    );
  draw();
}

/** The key comes first. A row gets the field `edited` once its text is changed. */
function rowsOf(table, item) {
  const key = keyOf(table);
  if (!item) return key.map((attribute) => ({ ...attribute, text: '', isKey: true }));
  return [...new Set([...key.map(({ name }) => name), ...Object.keys(item).sort()])].map((name, index) => ({
    name,
    type: typeOf(item[name]),
    text: toText(item[name]),
    isStored: true,
    isKey: index < key.length,
  }));
}

function attributesOf(rows) {
  const attributes = new Map();
  for (const { name, type, text, edited } of rows.filter(({ isRemoved }) => !isRemoved)) {
    if (attributes.has(name)) throw new RangeError(`The attribute ${name} appears twice.`);
    attributes.set(name, fromText(name, type, edited === undefined ? text : withLineEndsOf(text, edited)));
  }
  return attributes;
}

function line(row, draw) {
  const set = (field) => (event) => {
    row[field] = event.target.value;
    draw();
  };
  const remove = () => {
    row.isRemoved = true;
    draw();
  };
  return html`<div class="attribute" data-name=${row.name}>
    <input
      aria-label="Attribute name"
      placeholder="Name"
      value=${row.name}
      ?readonly=${row.isKey}
      required
      autocapitalize="off"
      spellcheck="false"
      @input=${set('name')}
    />
    <select aria-label="Type of ${row.name}" ?disabled=${row.isKey} @change=${set('type')}>
      ${Object.entries(TYPES).map(([type, name]) => html`<option value=${type} ?selected=${type === row.type}>${name}</option>`)}
    </select>
    <textarea
      aria-label="Value of ${row.name}"
      placeholder=${EXAMPLES[row.type] ?? ''}
      rows="1"
      .value=${row.text}
      ?readonly=${row.type === 'NULL' || (row.isKey && row.isStored)}
      spellcheck="false"
      @input=${set('edited')}
    ></textarea>
    ${
      row.isKey
        ? html`<span class="quiet">Key</span>`
        : html`<button type="button" class="plain" aria-label="Remove ${row.name}" @click=${remove}>Remove</button>`
    }
  </div>`;
}
