// A program for the client 0.9.0. Never adapt it to a later client.
// Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import assert from "node:assert/strict";
import type { SessionData } from "express-session";
import gramme from "gramme-client";
import { GrammeSessionStore } from "gramme-client/express-session";

type Session = SessionData & { runs: number };

const runs = Number(process.argv[2]);
const client = gramme.connect(process.env.GRAMME_URL);
const store = new GrammeSessionStore({ client, bucket: "npm-0.9-sessions" });

// The id travels in the body of a request, and a touch writes the session back.
const id = "open sesame+/=";
if (runs === 0) await store.set(id, { cookie: { originalMaxAge: 240_000 }, runs } as Session);
const [slow, quick] = [(await store.get(id)) as Session, (await store.get(id)) as Session];
assert.equal(quick.runs++, runs);
await store.set(id, quick);
await store.touch(id, slow);
assert.equal(((await store.get(id)) as Session).runs, runs + 1);
assert.deepEqual(await store.ids(), [id]);

await client.close();
