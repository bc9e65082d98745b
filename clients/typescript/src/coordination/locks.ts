import { checkName, checkOptions, MAX_TIMER_MILLIS, wholeNumber } from "../arguments.js";
import { ignoreOutage, LockBusyError } from "../errors.js";
import type { Keyspace } from "../keyspace.js";
import { Call } from "../transport/call.js";
import { Lease } from "./lease.js";
import { ENDED, Lock } from "./lock.js";
import { MAX_POLL_MILLIS, type Place, type Waiters } from "./waiters.js";

export interface LocksOptions {
  /** How long a lock outlives a holder that has crashed: 30 by default. */
  leaseSeconds?: number | undefined;
}

export interface AcquireOptions {
  /** How long to keep trying; may be `Infinity`. The last attempt can add up to the client's timeout. */
  waitMillis?: number | undefined;
  /** Ends the wait, and leaves nothing held. It has no effect once the lock is acquired. */
  signal?: AbortSignal | undefined;
}

const FIRST_POLL_MILLIS = 10;

/** The locks in a strong bucket. They are not reentrant, and fair only among the callers of one client. */
export class Locks {
  readonly #keyspace: Keyspace<unknown>;
  readonly #waiters: Waiters;
  readonly #leaseSeconds: number;

  constructor(keyspace: Keyspace<unknown>, waiters: Waiters, options: LocksOptions) {
    checkOptions(options, ["leaseSeconds"]);
    this.#keyspace = keyspace;
    this.#waiters = waiters;
    this.#leaseSeconds = wholeNumber(
      "leaseSeconds",
      options.leaseSeconds ?? 30,
      1,
      Math.floor(MAX_TIMER_MILLIS / 1_000),
    );
  }

  /** Runs `work` under the lock, and releases it. Throws a `LockLostError` if it was lost before `work` ended. */
  async withLock<T>(name: string, work: (lock: Lock) => T | Promise<T>, options: AcquireOptions = {}): Promise<T> {
    const lock = await this.acquire(name, options);
    try {
      const result = await work(lock);
      if (!lock.isHeld) lock.lost.throwIfAborted();
      return result;
    } finally {
      // The lease ends by itself, and the caller needs the outcome of its work.
      await lock.release().catch(ignoreOutage);
    }
  }

  /** Waits, by default for the client's timeout, and then throws a `LockBusyError`. */
  async acquire(name: string, options: AcquireOptions = {}): Promise<Lock> {
    checkOptions(options, ["waitMillis", "signal"]);
    const { waitMillis = this.#keyspace.transport.timeoutMillis, signal } = options;
    const lock = await this.tryAcquire(name, { waitMillis, signal });
    if (!lock)
      throw new LockBusyError(`somebody else has held the lock ${name} for the whole wait of ${waitMillis} ms`);
    return lock;
  }

  /** Returns undefined if somebody else has the lock. By default it does not wait. */
  async tryAcquire(name: string, options: AcquireOptions = {}): Promise<Lock | undefined> {
    checkName("the name of a lock", name);
    checkOptions(options, ["waitMillis", "signal"]);
    const { waitMillis = 0, signal } = options;
    if (waitMillis !== Infinity) wholeNumber("waitMillis", waitMillis, 0);
    const wait = new Call(waitMillis, signal, this.#keyspace.transport.closing);
    const place = this.#waiters.join(`${this.#keyspace.bucket}/${name}`);
    let lock: Lock | undefined;
    try {
      lock = await this.#contend(name, wait, place);
      return lock;
    } finally {
      if (lock) void lock[ENDED].then(place.leave);
      else place.leave();
    }
  }

  async #contend(name: string, wait: Call, { turn }: Place): Promise<Lock | undefined> {
    // A waiter whose time ends before its turn still makes one attempt.
    const isFirst = !turn || (await wait.race(turn, wait.leftMillis));
    for (let round = 0; ; round++) {
      wait.throwIfAborted();
      try {
        const lock = await this.#attempt(
          new Lease(this.#keyspace, name, this.#leaseSeconds),
          wait,
          round > 0 || !isFirst,
        );
        if (lock || wait.leftMillis <= 0) return lock;
      } catch (error) {
        if (wait.leftMillis <= 0) throw error;
        ignoreOutage(error);
      }
      await wait.pause((Math.min(MAX_POLL_MILLIS, FIRST_POLL_MILLIS * 2 ** round) * (1 + Math.random())) / 2);
    }
  }

  async #attempt(lease: Lease, wait: Call, wasBusy: boolean): Promise<Lock | undefined> {
    const { transport } = this.#keyspace;
    const requests = transport.call({}, (call) => this.#request(lease, call, wasBusy));
    let lock: Lock | undefined;
    try {
      const grant = await wait.race(requests);
      wait.throwIfAborted();
      lock = grant && new Lock(transport, lease, grant.token, grant.renewedMillis);
      return lock?.isHeld ? lock : undefined;
    } finally {
      if (!lock) void transport.track(requests.finally(() => lease.release()));
    }
  }

  async #request(lease: Lease, call: Call, wasBusy: boolean) {
    await this.#keyspace.requireStrong(call, "a lock");
    // A waiter reads first, because even a refused write costs an fsync.
    if ((wasBusy && !(await lease.isFree(call))) || !(await lease.take(call))) return undefined;
    const token = await lease.drawToken(call);
    // The renewal proves that the token was drawn under the lock, so tokens have the order of their holders.
    const renewedMillis = performance.now();
    return (await lease.renew(call)) ? { token, renewedMillis } : undefined;
  }
}
