// A program for the client 0.8.0, whose package is beside it. Never adapt it to a later client.
// Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import assert from "node:assert/strict";
import gramme, { ConditionFailedError, type Lookup, sortableTime } from "gramme-client";

const runs = Number(process.argv[2]);
const client = gramme.connect(process.env.GRAMME_URL);
await client.ensure("npm-0.8", { consistency: "strong" });
const auctions = client.bucket("npm-0.8");

const closes = "2026-03-01T13:30:00+01:00";
if (runs === 0) await auctions.put("rome", { closes, bids: 0 });
// As text, 13:30 would be later.
const now = new Date("2026-03-01T13:00:00Z");
await auctions.patch("rome", { if: { "/closes": { lessThan: now } }, increment: { "/bids": 1 } });
await assert.rejects(
  auctions.patch("rome", { if: { "/closes": { greaterThan: now } }, increment: { "/bids": 1 } }),
  ConditionFailedError,
);

const found: Lookup<unknown>[] = await auctions.lookupAll(["rome", "sortable"]);
assert.deepEqual(
  found.map(({ value }) => value),
  [{ closes, bids: runs + 1 }, runs > 0 ? "2026-03-01T12:30:00.000000000Z" : undefined],
);
await auctions.put("sortable", sortableTime(new Date(closes)));
const { stored, unconfirmed } = await auctions.lookup("none");
assert.deepEqual([stored, unconfirmed], [undefined, false]);

await client.close();
