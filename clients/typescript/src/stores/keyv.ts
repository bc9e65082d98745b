import { createHash } from "node:crypto";
import { EventEmitter } from "node:events";
import { type CallOptions, checkOptions, percentEncode, wholeNumber } from "../arguments.js";
import type { Bucket } from "../bucket.js";
import { GrammeError } from "../errors.js";
import type { Gramme } from "../gramme.js";
import { checkClient, lazily, ttlSecondsOf } from "./setup.js";

export interface KeyvStoreOptions {
  client: Gramme;
  /** `keyv` by default. Unless it is strong, the store sets it to last-write-wins when it is first used. */
  bucket?: string | undefined;
  /** 2,000 by default, because a cache that is slower is of no use. */
  timeoutMillis?: number | undefined;
}

const MAX_KEY_BYTES = 1_024;

/** A store for Keyv 5. During an outage, `get` and `set` fail at once, while a probe looks for its end. */
export class GrammeKeyvStore extends EventEmitter {
  /** Keyv sets it. */
  namespace?: string;
  /** Keyv's interface requires it. */
  readonly opts = {};
  readonly #bucket: () => Promise<Bucket<unknown>>;
  readonly #call: CallOptions;
  #outage: GrammeError | undefined;
  #isProbing = false;

  constructor(options: KeyvStoreOptions) {
    super();
    checkOptions(options, ["client", "bucket", "timeoutMillis"]);
    const { client, bucket = "keyv", timeoutMillis = 2_000 } = options;
    checkClient(client);
    const entries = client.bucket(bucket);
    this.#call = { timeoutMillis: wholeNumber("timeoutMillis", timeoutMillis, 1) };
    this.#bucket = lazily(async () => {
      const { conflictPolicy } = await client.properties(bucket, this.#call);
      if (conflictPolicy === "siblings") await client.configure(bucket, { conflictPolicy: "last-write-wins" });
      return entries;
    });
  }

  get<Value>(key: string): Promise<Value | undefined> {
    return this.#unlessDown((bucket) => bucket.get(this.#keyOf(key), this.#call)) as Promise<Value | undefined>;
  }

  /** Keyv keeps the exact expiry in the value, so the rounded one here only frees the space. */
  set(key: string, value: unknown, ttlMillis?: number): Promise<void> {
    const ttlSeconds = ttlMillis ? ttlSecondsOf(ttlMillis) : undefined;
    return this.#unlessDown((bucket) => bucket.put(this.#keyOf(key), value, { ...this.#call, ttlSeconds }));
  }

  /** Is tried even during an outage, because a skipped delete leaves a stale entry. */
  delete(key: string): Promise<boolean> {
    return this.#run(async (bucket) => {
      const found = await bucket.get(this.#keyOf(key), this.#call);
      await bucket.delete(this.#keyOf(key), this.#call);
      return found !== undefined;
    });
  }

  /** Deletes the entries of this namespace. */
  async clear(): Promise<void> {
    await this.#run((bucket) => bucket.deleteAll({ prefix: this.#prefix }));
  }

  /** Keyv's own prefix is optional, and that of the namespace `a` would also match `a:b`. */
  get #prefix(): string {
    return `${percentEncode(this.namespace ?? "")}:`;
  }

  /** Keys are often URLs or queries of any length. */
  #keyOf(key: string): string {
    const plain = `${this.#prefix}=${key}`;
    if (plain.isWellFormed() && Buffer.byteLength(plain) <= MAX_KEY_BYTES) return plain;
    return `${this.#prefix}#${createHash("sha256").update(key, "utf16le").digest("hex")}`;
  }

  async #unlessDown<T>(work: (bucket: Bucket<unknown>) => Promise<T>): Promise<T> {
    if (!this.#outage) return this.#run(work);
    if (!this.#isProbing) void this.#probe();
    throw this.#outage;
  }

  async #probe(): Promise<void> {
    this.#isProbing = true;
    await Promise.allSettled([this.#run((bucket) => bucket.get(this.#prefix + Math.random(), this.#call))]);
    this.#isProbing = false;
  }

  async #run<T>(work: (bucket: Bucket<unknown>) => Promise<T>): Promise<T> {
    try {
      const result = await work(await this.#bucket());
      this.#outage = undefined;
      return result;
    } catch (error) {
      this.#outage = error instanceof GrammeError && error.isTransient ? error : undefined;
      throw error;
    }
  }
}
