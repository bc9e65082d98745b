// Calls DynamoDB's API with the user's access key, and reads the descriptions of tables.

import { request } from '../api.js';

const STREAM_OPERATIONS = ['DescribeStream', 'GetShardIterator', 'GetRecords'];

export function call(operation, json, signal) {
  const target = `DynamoDB${STREAM_OPERATIONS.includes(operation) ? 'Streams' : ''}_20120810.${operation}`;
  return request('console/dynamodb', { method: 'POST', json, signal, headers: { 'X-Amz-Target': target } });
}

/**
 * Returns the `name`, `type` and `role` of each attribute of the partition key, and then of the sort key.
 *
 * @param index one of the table's indexes, for the key of that
 */
export const keyOf = (table, index = table) =>
  index.KeySchema.map(({ AttributeName: name, KeyType: role }) => ({
    name,
    role,
    type: table.AttributeDefinitions.find(({ AttributeName }) => AttributeName === name).AttributeType,
  }));

export const indexesOf = (table) => [...(table.LocalSecondaryIndexes ?? []), ...(table.GlobalSecondaryIndexes ?? [])];

/** Returns the attributes that identify an item. */
export const keyOfItem = (table, item) => Object.fromEntries(keyOf(table).map(({ name }) => [name, item[name]]));

/** Collects the placeholders of a request's expressions, so that names and values never become part of their syntax. */
export function placeholders() {
  const parameters = {};
  let count = 0;
  const add = (parameter, sign) => (meaning) => {
    const placeholder = `${sign}p${count++}`;
    (parameters[parameter] ??= {})[placeholder] = meaning;
    return placeholder;
  };
  return { parameters, name: add('ExpressionAttributeNames', '#'), value: add('ExpressionAttributeValues', ':') };
}
