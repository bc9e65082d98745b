// Does what LockContenders.java does. The argument has the URLs.

import { createInterface } from "node:readline";
import { connect, type Lock } from "../src/index.js";

const gramme = connect(process.argv[2], { timeoutMillis: 3_000 });
const ledgers = gramme.bucket<{ count: number }>("locks");
const locks = gramme.locks("locks", { leaseSeconds: 3 });
const signals: string[] = [];

async function commit(lock: Lock): Promise<void> {
  const count = (await ledgers.get("ledger"))?.count ?? 0;
  const signal = signals.pop();
  if (signal) {
    lock.lost.addEventListener("abort", () => console.log("told of the loss"));
    console.log(`holding at ${signal}`);
    process.kill(process.pid, `SIG${signal}`);
  }
  const change = { set: { "/count": count + 1 }, append: { "/tokens": [lock.token] } };
  await gramme.transaction().holding(lock).patch(ledgers, "ledger", change).commit();
}

async function contend(): Promise<never> {
  for (;;) await locks.withLock("ledger", commit, { waitMillis: Infinity }).catch((error) => console.log(`${error}`));
}

for (let i = 0; i < 5; i++) void contend();
createInterface(process.stdin)
  .on("line", (line) => signals.push(line))
  .on("close", () => process.exit());
