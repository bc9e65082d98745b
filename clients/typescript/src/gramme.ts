import { CALL_OPTIONS, type CallOptions, checkOptions } from "./arguments.js";
import { Bucket } from "./bucket.js";
import { Locks, type LocksOptions } from "./coordination/locks.js";
import { RateLimiter } from "./coordination/rate-limiter.js";
import { Waiters } from "./coordination/waiters.js";
import type { RateLimit, Window } from "./coordination/window.js";
import { type BucketOptions, Keyspace } from "./keyspace.js";
import { type BucketProperties, Properties } from "./properties.js";
import { Transaction } from "./transaction.js";
import type { Urls } from "./transport/addresses.js";
import { type ClientOptions, Transport } from "./transport/transport.js";

/** Returns a client for the whole application to share. It checks the settings, but sends nothing yet. */
export function connect(urls: Urls | undefined, options: ClientOptions = {}): Gramme {
  return new Gramme(urls, options);
}

export class Gramme {
  readonly #transport: Transport;
  readonly #properties: Properties;
  readonly #waiters = new Waiters();
  readonly #windows = new Map<string, Window>();

  constructor(urls: Urls | undefined, options: ClientOptions = {}) {
    this.#transport = new Transport(urls, options);
    this.#properties = new Properties(this.#transport);
  }

  bucket(name: string, options: BucketOptions<string> & { format: "text" }): Bucket<string>;
  /** Takes any `Uint8Array`, and returns a `Buffer`. */
  bucket<T extends Uint8Array = Buffer>(name: string, options: BucketOptions<T> & { format: "bytes" }): Bucket<T>;
  /** Stored values are not validated against `T`, unless a `format` of your own does that. */
  bucket<T = unknown>(name: string, options?: BucketOptions<T>): Bucket<T>;
  bucket<T>(name: string, options?: BucketOptions<T>): Bucket<T> {
    return new Bucket(this.#keyspace(name, options));
  }

  /** Sets properties when a service starts. It keeps present indexes and streams, which a newer instance may need. */
  async ensure(bucket: string, properties: BucketProperties, options: CallOptions = {}): Promise<void> {
    checkOptions(options, CALL_OPTIONS);
    return this.#transport.call(options, (call) => this.#properties.ensure(call, bucket, properties));
  }

  /** Sets exactly these properties. `indexes` drops those that it does not name. */
  async configure(bucket: string, properties: BucketProperties, options: CallOptions = {}): Promise<void> {
    checkOptions(options, CALL_OPTIONS);
    return this.#transport.call(options, (call) => this.#properties.set(call, bucket, properties));
  }

  async properties(bucket: string, options: CallOptions = {}): Promise<BucketProperties> {
    checkOptions(options, CALL_OPTIONS);
    return this.#transport.call(options, (call) => this.#properties.read(call, bucket));
  }

  transaction(): Transaction {
    return new Transaction(this.#transport);
  }

  locks(strongBucket: string, options: LocksOptions = {}): Locks {
    return new Locks(this.#keyspace(strongBucket), this.#waiters, options);
  }

  rateLimiter(strongBucket: string, limit: RateLimit): RateLimiter {
    return new RateLimiter(this.#keyspace(strongBucket), this.#windows, limit);
  }

  /** Ends followers, releases locks, and waits for the calls in flight. An idle client does not keep a process alive. */
  close(): Promise<void> {
    return this.#transport.close();
  }

  #keyspace<T>(bucket: string, options?: BucketOptions<T>): Keyspace<T> {
    return new Keyspace(this.#transport, this.#properties, bucket, options);
  }
}
