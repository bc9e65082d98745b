// Writes items without overwriting what other clients have written since the page read them.

import { call, keyOf, keyOfItem, placeholders } from './dynamodb.js';

const unless = (message) => (error) => {
  throw error.type === 'ConditionalCheckFailedException' ? new RangeError(message) : error;
};

/** @param attributes a Map of typed values */
export function createItem(table, attributes) {
  const { parameters, name } = placeholders();
  return call('PutItem', {
    TableName: table.TableName,
    Item: Object.fromEntries(attributes),
    ConditionExpression: `attribute_not_exists(${name(keyOf(table)[0].name)})`,
    ...parameters,
  }).catch(unless('An item with this key already exists.'));
}

/** Writes only the attributes that differ from the item as it was read, and only if nobody else has changed them. */
export async function updateItem(table, item, attributes) {
  const { parameters, name, value } = placeholders();
  const before = new Map(Object.entries(item));
  const conditions = [`attribute_exists(${name(keyOf(table)[0].name)})`];
  const clauses = { SET: [], REMOVE: [] };
  const attributeOf = {};
  for (const attribute of new Set([...before.keys(), ...attributes.keys()])) {
    const [old, edited] = [before.get(attribute), attributes.get(attribute)];
    if (JSON.stringify(old) === JSON.stringify(edited)) continue;
    const field = name(attribute);
    conditions.push(old ? `${field} = ${value(old)}` : `attribute_not_exists(${field})`);
    if (edited) {
      const placeholder = value(edited);
      attributeOf[placeholder] = attribute;
      clauses.SET.push(`${field} = ${placeholder}`);
    } else {
      clauses.REMOVE.push(field);
    }
  }
  const used = Object.entries(clauses).filter(([, actions]) => actions.length);
  if (!used.length) return;
  await call('UpdateItem', {
    TableName: table.TableName,
    Key: keyOfItem(table, item),
    UpdateExpression: used.map(([word, actions]) => `${word} ${actions}`).join(' '),
    ConditionExpression: conditions.join(' AND '),
    ...parameters,
  }).catch((error) => {
    // The node knows only the placeholder of an invalid value.
    const [, reason, placeholder] = error.message.match(/contains invalid value: (.*) for key (:p\d+)$/s) ?? [];
    if (placeholder in attributeOf) throw new RangeError(`The attribute ${attributeOf[placeholder]} is invalid: ${reason}`);
    unless('Another client has changed this item, so nothing was saved. Reload the page to see its changes.')(error);
  });
}
