// Takes the commands of NetworkCases, which runs the part "network" of clients/cases.json.

import dns from "node:dns";
import type { LookupFunction } from "node:net";
import { createInterface } from "node:readline";
import { connect, GrammeError, OutcomeUnknownError } from "../src/index.js";
import { concurrently } from "./support.js";

const [url, timeout, ca] = process.argv.slice(2);
const bucket = connect(url, { timeoutMillis: Number(timeout), ca, discovery: false }).bucket("b", { format: "text" });

function outcome(error: unknown): string {
  if (!(error instanceof GrammeError)) throw error;
  return error instanceof OutcomeUnknownError ? "unknown" : error.isTransient ? "transient" : "failed";
}

async function run([command, ...words]: string[]): Promise<string> {
  if (command === "put") return bucket.put("k", "v").then(() => "ok", outcome);
  if (command === "get")
    return [...new Set(await concurrently(Number(words[0]), (i) => bucket.get(`k${i}`).catch(outcome)))].join(" ");
  const lookup: LookupFunction = (_host, _options, done) =>
    setImmediate(() =>
      done(
        null,
        words.map((address) => ({ address, family: 4 })),
      ),
    );
  Object.assign(dns, { lookup });
  return "ok";
}

createInterface(process.stdin).on("line", async (line) => console.log(await run(line.split(" "))));
