// Uses each operation once with AWS's SDK for JavaScript. Arguments: a node's address, an access key id and its secret.
import assert from "node:assert/strict";
import { DynamoDB, paginateQuery, waitUntilTableExists } from "@aws-sdk/client-dynamodb";
import { DynamoDBStreams } from "@aws-sdk/client-dynamodb-streams";

const [endpoint, accessKeyId, secretAccessKey] = process.argv.slice(2);
const clientWith = (secret) =>
  new DynamoDB({ endpoint, region: "us-east-1", credentials: { accessKeyId, secretAccessKey: secret } });
const client = clientWith(secretAccessKey);
const TableName = "chat";
const key = (nr) => ({ room: { S: "lobby" }, nr: { N: `${nr}` } });

const { TableDescription } = await client.createTable({
  TableName,
  BillingMode: "PAY_PER_REQUEST",
  AttributeDefinitions: [
    { AttributeName: "room", AttributeType: "S" },
    { AttributeName: "nr", AttributeType: "N" },
  ],
  KeySchema: [
    { AttributeName: "room", KeyType: "HASH" },
    { AttributeName: "nr", KeyType: "RANGE" },
  ],
});
await waitUntilTableExists({ client, maxWaitTime: 30 }, { TableName });
const ResourceArn = TableDescription.TableArn;
await client.tagResource({ ResourceArn, Tags: [{ Key: "team", Value: "a" }] });
assert.equal((await client.listTagsOfResource({ ResourceArn })).Tags.length, 1);
await client.untagResource({ ResourceArn, TagKeys: ["team"] });
await client.updateTimeToLive({ TableName, TimeToLiveSpecification: { Enabled: true, AttributeName: "ends" } });
assert.equal((await client.describeTimeToLive({ TableName })).TimeToLiveDescription.TimeToLiveStatus, "ENABLED");
await client.updateTable({ TableName, TableClass: "STANDARD" });

await client.putItem({ TableName, Item: { ...key(1), photo: { B: Uint8Array.of(0, 255) } } });
assert.deepEqual([...(await client.getItem({ TableName, Key: key(1) })).Item.photo.B], [0, 255]);
await client.batchWriteItem({ RequestItems: { chat: [2, 10].map((nr) => ({ PutRequest: { Item: key(nr) } })) } });
assert.equal((await client.batchGetItem({ RequestItems: { chat: { Keys: [key(2), key(3)] } } })).Responses.chat.length, 1);
const like = { TableName, Key: key(1), UpdateExpression: "ADD likes :n", ExpressionAttributeValues: { ":n": { N: "1" } } };
assert.deepEqual((await client.updateItem({ ...like, ReturnValues: "UPDATED_NEW" })).Attributes, { likes: { N: "1" } });
await assert.rejects(client.updateItem({ ...like, ConditionExpression: "likes > :n" }), {
  name: "ConditionalCheckFailedException",
});

const numbers = [];
const query = { TableName, KeyConditionExpression: "room = :r", ExpressionAttributeValues: { ":r": { S: "lobby" } } };
for await (const page of paginateQuery({ client, pageSize: 2 }, query)) numbers.push(...page.Items.map((item) => item.nr.N));
assert.deepEqual(numbers, ["1", "2", "10"]);
await client.deleteItem({ TableName, Key: key(2) });
assert.equal((await client.scan({ TableName, Select: "COUNT" })).Count, 2);

const TransactItems = [{ Update: like }, { Put: { TableName, Item: key(20), ConditionExpression: "attribute_not_exists(nr)" } }];
await client.transactWriteItems({ TransactItems });
await assert.rejects(client.transactWriteItems({ TransactItems }), {
  name: "TransactionCanceledException",
  message: /\[None, ConditionalCheckFailed]/,
  CancellationReasons: [{ Code: "None" }, { Code: "ConditionalCheckFailed", Message: "The conditional request failed" }],
});
const { Responses } = await client.transactGetItems({ TransactItems: [1, 21].map((nr) => ({ Get: { TableName, Key: key(nr) } })) });
assert.deepEqual(Responses.map(({ Item }) => Item?.likes.N), ["2", undefined]);

const StreamSpecification = { StreamEnabled: true, StreamViewType: "NEW_IMAGE" };
const StreamArn = (await client.updateTable({ TableName, StreamSpecification })).TableDescription.LatestStreamArn;
const insert = (nr) => ({ Statement: "INSERT INTO chat VALUE {'room': ?, 'nr': ?}", Parameters: Object.values(key(nr)) });
await client.executeStatement(insert(30));
await assert.rejects(client.executeStatement(insert(30)), { name: "DuplicateItemException" });
const batch = await client.batchExecuteStatement({ Statements: [30, 31].map(insert) });
assert.deepEqual(batch.Responses.map(({ Error }) => Error?.Code), ["DuplicateItem", undefined]);
await client.executeTransaction({ TransactStatements: [32, 33].map(insert) });
const selected = await client.executeStatement({ Statement: "SELECT nr FROM chat WHERE room = 'lobby' AND nr > 30 ORDER BY nr DESC" });
assert.deepEqual(selected.Items.map(({ nr }) => nr.N), ["33", "32", "31"]);

const streams = new DynamoDBStreams({ endpoint, region: "us-east-1", credentials: { accessKeyId, secretAccessKey } });
assert.deepEqual((await streams.listStreams({ TableName })).Streams.map((each) => each.StreamArn), [StreamArn]);
const { Shards } = (await streams.describeStream({ StreamArn })).StreamDescription;
let iterators = await Promise.all(Shards.map(({ ShardId }) => streams.getShardIterator({ StreamArn, ShardId, ShardIteratorType: "TRIM_HORIZON" })));
const inserted = [];
while (inserted.length < 4) {
  const pages = await Promise.all(iterators.map((iterator) => streams.getRecords(iterator)));
  inserted.push(...pages.flatMap(({ Records }) => Records.map(({ dynamodb }) => dynamodb.NewImage.nr.N)));
  iterators = pages.map((page) => ({ ShardIterator: page.NextShardIterator }));
}
assert.deepEqual(inserted.sort(), ["30", "31", "32", "33"]);

await client.putItem({ TableName, Item: { ...key(40), text: { S: "long ".repeat(2000) } } });
assert.equal((await client.getItem({ TableName, Key: key(40) })).Item.text.S.length, 10000);

await assert.rejects(clientWith("wrong").listTables({}), { name: "InvalidSignatureException" });
await client.deleteTable({ TableName });
assert.ok(!(await client.listTables({})).TableNames.includes(TableName));
console.log("all operations work");
