// TypeScript's part of SharedCases.java: reads what Java and Python have written of the shared cases, and writes them.
// Arguments: the file of cases, and the token of a lock that Java has released.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { connect } from "../src/index.js";
import { parse } from "../src/json.js";
import { clusterUrls, collect, KINDS } from "./support.js";

const [file = "", javaToken] = process.argv.slice(2);
const cases = parse(readFileSync(file, "utf8")) as Record<"json" | "text" | "bytes", Record<string, unknown>>;
const gramme = connect(clusterUrls());

for (const kind of Object.keys(KINDS)) {
  for (const format of kind === "merge" ? (["json"] as const) : (["json", "text", "bytes"] as const)) {
    test(`${format} in ${kind}`, async () => {
      const bucketOf = (writer: string) => gramme.bucket(`${writer}-${kind}`, { format });
      const ours = bucketOf("typescript");
      const values = new Map(
        Object.entries(cases[format]).map(([key, value]) => [
          key,
          format === "bytes" ? Buffer.from(`${value}`, "hex") : value,
        ]),
      );
      for (const theirs of [bucketOf("java"), bucketOf("python")]) {
        assert.deepEqual(await theirs.getAll([...values.keys()]), [...values.values()]);
        const listed = await collect(theirs.records(format).list());
        assert.deepEqual(new Map(listed.map(({ sort, value }) => [sort, value])), values);
      }
      await ours.putAll(values);
      await ours.records(format).putAll(values);
    });
  }
}

test("locks and limits are shared", async () => {
  const locks = gramme.locks("java-strong", { leaseSeconds: 3_600 });
  assert.equal(await locks.tryAcquire("held by Java"), undefined);
  // The process ends without releasing it.
  const { token } = (await locks.acquire("Tür/🔒")).unref();
  assert.ok(token > Number(javaToken) && token < Number(javaToken) + 100, "it comes from the same counter");
  const verdict = await gramme.rateLimiter("java-strong", { limit: 2, windowSeconds: 3_600 }).tryAcquire("Zoë");
  assert.deepEqual([verdict.allowed, verdict.remaining], [true, 0]);
});
