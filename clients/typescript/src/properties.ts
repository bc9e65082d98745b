import { isDeepStrictEqual } from "node:util";
import { checkName, percentEncode } from "./arguments.js";
import type { Pointer } from "./change.js";
import { stringify } from "./json.js";
import type { Call } from "./transport/call.js";
import type { Transport } from "./transport/transport.js";

export interface BucketProperties {
  /** `strong` is permanent, and needs an empty bucket. */
  consistency?: "eventual" | "strong";
  conflictPolicy?: "siblings" | "last-write-wins" | "merge" | "strong";
  resolve?: "siblings" | "latest";
  quorum?: "sloppy" | "strict" | "local";
  r?: number;
  w?: number;
  ttlSeconds?: number;
  records?: boolean;
  /** By name: the field to look up, and perhaps one to sort by. */
  indexes?: Record<string, readonly Pointer[]>;
  changes?: "none" | "keys" | "history";
  shards?: number;
}

const SPREAD_MILLIS = 2_000;
const POLL_MILLIS = 50;
const RECHECK_MILLIS = 250;

const pathOf = (bucket: string) => `/v1/buckets/${percentEncode(checkName("the name of a bucket", bucket))}`;

/** Reads and sets the properties of buckets. */
export class Properties {
  /** A bucket that is strong stays so. */
  readonly #strong = new Set<string>();

  constructor(private readonly transport: Transport) {}

  async read(call: Call, bucket: string): Promise<BucketProperties> {
    const answer = await this.transport.send(call, {
      method: "GET",
      path: pathOf(bucket),
      hedge: { kind: "properties", dated: false },
    });
    const properties = answer.json<BucketProperties>();
    if (properties.consistency === "strong") this.#strong.add(bucket);
    return properties;
  }

  async isStrong(call: Call, bucket: string): Promise<boolean> {
    return this.#strong.has(bucket) || (await this.read(call, bucket)).consistency === "strong";
  }

  /** Returns once each node that answers has the new properties, or has had two seconds for that. */
  async set(call: Call, bucket: string, wanted: BucketProperties): Promise<void> {
    const [path, body] = [pathOf(bucket), Buffer.from(stringify(wanted))];
    const set = await this.transport.send(call, {
      method: "PUT",
      path,
      headers: { "content-type": "application/json" },
      body,
    });
    const endMillis = performance.now() + SPREAD_MILLIS;
    while (performance.now() < endMillis && call.hasTimeToRetry) {
      const answers = await this.transport.askAll(call, path);
      if (answers.every((answer) => agree(wanted, set.json(), answer.json()))) return;
      await call.pause(POLL_MILLIS);
    }
  }

  async ensure(call: Call, bucket: string, wanted: BucketProperties): Promise<void> {
    for (;;) {
      const present = await this.read(call, bucket);
      const change = withoutLosses(bucket, wanted, present);
      // A service whose bucket is set up needs neither the admin permission nor all members.
      if (agree(change, change, present)) return;
      await this.set(call, bucket, change);
      if (!change.indexes) return;
      // Indexes are replaced as a whole, so another instance that adds one at the same moment may drop ours.
      await call.pause(RECHECK_MILLIS * (1 + Math.random()));
    }
  }
}

/** Returns the change that sets what is wanted, but drops no index and ends no stream. */
function withoutLosses(bucket: string, wanted: BucketProperties, present: BucketProperties): BucketProperties {
  const { indexes = {}, ...change } = wanted;
  const keep = (what: string, kept: unknown, asked: unknown) => {
    if (asked === undefined || isDeepStrictEqual(kept, asked)) return;
    process.emitWarning(
      `ensure keeps ${what} of the bucket ${bucket} at ${kept}. Use configure to change it to ${asked}`,
    );
  };
  for (const name of present.changes ? (["changes", "shards"] as const) : []) {
    keep(name, present[name], change[name]);
    delete change[name];
  }
  for (const [name, fields] of Object.entries(present.indexes ?? {})) keep(`the index ${name}`, fields, indexes[name]);
  const isAnyMissing = Object.keys(indexes).some((name) => !Object.hasOwn(present.indexes ?? {}, name));
  return isAnyMissing ? { ...change, indexes: { ...indexes, ...present.indexes } } : change;
}

/** Whether two sets of properties are equal in those that `named` has. */
function agree(named: BucketProperties, one: BucketProperties, other: BucketProperties): boolean {
  return (Object.keys(named) as (keyof BucketProperties)[]).every((name) => isDeepStrictEqual(one[name], other[name]));
}
