import { randomUUID } from "node:crypto";
import { type CallOptions, withQuery } from "./arguments.js";
import type { Keyspace } from "./keyspace.js";
import { type Operation, toJson } from "./operation.js";
import type { Answer } from "./transport/answer.js";
import { RETRY_WINDOW_MILLIS } from "./transport/attempts.js";
import type { Call } from "./transport/call.js";

/** Fewer operations go alone, each to an owner of its key. */
const MIN_OPERATIONS = 8;
const MAX_OPERATIONS = 100;
const MAX_BYTES = 256 << 10;
const MAX_BATCHES_IN_FLIGHT = 8;
const MAX_SINGLES_IN_FLIGHT = 32;

/** Runs only gets or only puts, and returns their answers in order. The timeout applies to each batch. */
export async function sendAll<T>(
  keyspace: Keyspace<T>,
  operations: Operation[],
  options: CallOptions,
): Promise<Answer[]> {
  const { transport } = keyspace;
  const onlyReads = operations.every(({ op }) => op === "get");
  // A put may be sent again alone, and the cluster must still recognise it then.
  const timeoutMillis = Math.min(
    options.timeoutMillis ?? transport.timeoutMillis,
    onlyReads ? Infinity : RETRY_WINDOW_MILLIS,
  );
  const keyed = onlyReads ? operations : operations.map((put) => ({ ...put, idempotencyKey: randomUUID() }));
  const answers = await mapConcurrently(inBatches(keyed), MAX_BATCHES_IN_FLIGHT, (batch) =>
    transport.call({ signal: options.signal, timeoutMillis }, (call) => sendBatch(keyspace, call, batch, onlyReads)),
  );
  return answers.flat();
}

function inBatches(operations: Operation[]): Operation[][] {
  const batches: Operation[][] = [];
  let bytes = 0;
  for (const operation of operations) {
    const size =
      operation.key.length +
      (operation.sort?.length ?? 0) +
      (operation.body?.length ?? 0) +
      JSON.stringify(operation.metadata ?? {}).length;
    const last = batches.at(-1);
    const fits = last && last.length < MAX_OPERATIONS && bytes + size <= MAX_BYTES;
    if (fits) last.push(operation);
    else batches.push([operation]);
    bytes = fits ? bytes + size : size;
  }
  return batches;
}

async function sendBatch<T>(
  keyspace: Keyspace<T>,
  call: Call,
  batch: Operation[],
  onlyReads: boolean,
): Promise<Answer[]> {
  const { transport, bucket } = keyspace;
  let results: Answer[] = [];
  if (batch.length >= MIN_OPERATIONS) {
    const json = batch.map((operation) => ({ ...toJson(operation), ...(onlyReads && { resolve: "siblings" }) }));
    const answer = await transport.send(call, {
      method: "POST",
      path: withQuery("/v1/batch", { quorum: transport.quorum }),
      headers: { "content-type": "application/json" },
      body: Buffer.from(JSON.stringify(json)),
      hedge: onlyReads ? { kind: `getAll ${bucket}`, dated: false } : undefined,
      takesTimeout: true,
      onlyReads,
    });
    results = answer.split();
  }
  // Siblings and failures get a request of their own, with the usual retries and errors.
  return mapConcurrently([...batch.entries()], MAX_SINGLES_IN_FLIGHT, async ([index, operation]) => {
    const result = results[index];
    return result?.isSuccess && result.status !== 300 ? result : keyspace.send(call, operation);
  });
}

/** Starts no more work after the first failure, and throws it when the rest has ended. */
async function mapConcurrently<A, B>(inputs: readonly A[], most: number, work: (input: A) => Promise<B>): Promise<B[]> {
  const queue = inputs.entries();
  const results: B[] = [];
  const failures: unknown[] = [];
  const worker = async () => {
    for (const [index, input] of queue) {
      if (failures.length === 0) results[index] = await work(input);
    }
  };
  await Promise.all(Array.from({ length: most }, () => worker().catch((error) => failures.push(error))));
  if (failures.length > 0) throw failures[0];
  return results;
}
