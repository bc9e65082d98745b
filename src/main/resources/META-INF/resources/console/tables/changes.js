// Feeds the live tail from a table's DynamoDB stream.

import { oneLine } from '../parts/preview.js';
import { LIMIT, noStream, showTail, StreamEnded } from '../parts/tail.js';
import { nameOfItem, plain } from './attributes.js';
import { call, keyOfItem } from './dynamodb.js';

export async function showChanges(page, table) {
  const { TableName, LatestStreamArn: StreamArn } = table;
  if (!table.StreamSpecification?.StreamEnabled) {
    const StreamSpecification = { StreamEnabled: true, StreamViewType: 'NEW_AND_OLD_IMAGES' };
    const enable = () => call('UpdateTable', { TableName, StreamSpecification });
    if (table.isAlwaysWritable) noStream(page, "An always-writable table can't have one.");
    else noStream(page, 'Enable it to watch items change in real time.', enable);
    return;
  }
  const ask = (operation, json) => call(operation, json, page.signal);
  const image = (item) => item && oneLine(plain({ M: item }));
  const eventOf = ({ eventName, userIdentity, dynamodb }) => ({
    time: dynamodb.ApproximateCreationDateTime * 1000,
    kind: eventName !== 'REMOVE' ? 'write' : userIdentity ? 'expiry' : 'delete',
    name: nameOfItem(keyOfItem(table, dynamodb.Keys)),
    link: table.linkTo(keyOfItem(table, dynamodb.Keys)),
    value: image(dynamodb.NewImage),
    old: image(dynamodb.OldImage),
  });
  const { StreamDescription } = await ask('DescribeStream', { StreamArn });
  showTail(page, {
    shards: StreamDescription.Shards.map(({ ShardId }) => ShardId),
    end: async (ShardId) =>
      (await ask('GetShardIterator', { StreamArn, ShardId, ShardIteratorType: 'LATEST' })).ShardIterator,
    read: async (ShardIterator) => {
      if (!ShardIterator) throw new StreamEnded();
      const { Records, NextShardIterator } = await ask('GetRecords', { ShardIterator, Limit: LIMIT });
      return { events: Records.map(eventOf), next: NextShardIterator };
    },
  });
}
