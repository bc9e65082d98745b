import { LockLostError } from "../errors.js";
import type { Operation } from "../operation.js";
import { onAbort } from "../transport/call.js";
import type { Transport } from "../transport/transport.js";
import type { Lease } from "./lease.js";

/** The share of the lease that a holder relies on. The rest is for the skew of the nodes' clocks. */
const TRUSTED = 0.9;
const RENEWALS_PER_LEASE = 3;

/** Lets a transaction test the lock. */
export const GUARD = Symbol("guard");

/** A lock that this process has acquired. It renews itself until it is released or lost. */
export class Lock {
  /** The fencing token, which is higher than that of every earlier holder. */
  readonly token: number;
  readonly #transport: Transport;
  readonly #lease: Lease;
  readonly #lost = new AbortController();
  readonly #renewals: NodeJS.Timeout;
  readonly #ignoreClosing: () => void;
  #expiry: NodeJS.Timeout | undefined;
  #validUntilMillis = 0;
  #renewalFailure: unknown;
  #released: Promise<void> | undefined;

  /** @param renewedMillis when the last successful renewal was sent, on the monotonic clock */
  constructor(transport: Transport, lease: Lease, token: number, renewedMillis: number) {
    this.token = token;
    this.#transport = transport;
    this.#lease = lease;
    this.#renewals = setInterval(() => this.#renew(), (1_000 * lease.seconds) / RENEWALS_PER_LEASE).unref();
    this.#ignoreClosing = onAbort(transport.closing, () => this.#lose("the client was closed"));
    this.#extend(renewedMillis);
  }

  /** Aborts with a `LockLostError` if the lock is lost. Pass it to the work that the lock protects. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  get isHeld(): boolean {
    // The timer can't fire while the event loop is blocked.
    if (performance.now() >= this.#validUntilMillis) this.#expire();
    return this.#released === undefined;
  }

  get [GUARD](): Operation {
    return this.#lease.guard;
  }

  /** May be called again. If it fails, the lock ends with its lease. */
  release(): Promise<void> {
    clearInterval(this.#renewals);
    clearTimeout(this.#expiry);
    this.#ignoreClosing();
    this.#released ??= this.#transport.track(this.#lease.release());
    return this.#released;
  }

  async #renew(): Promise<void> {
    if (!this.isHeld) return;
    const sentMillis = performance.now();
    try {
      if (!(await this.#transport.track(this.#lease.renew()))) this.#lose("it has expired or was deleted");
      else if (this.isHeld) this.#extend(sentMillis);
    } catch (error) {
      this.#renewalFailure = error;
    }
  }

  #extend(sentMillis: number): void {
    this.#validUntilMillis = Math.max(this.#validUntilMillis, sentMillis + TRUSTED * 1_000 * this.#lease.seconds);
    this.#renewalFailure = undefined;
    clearTimeout(this.#expiry);
    this.#expiry = setTimeout(() => this.#expire(), Math.max(0, this.#validUntilMillis - performance.now())).unref();
  }

  #expire(): void {
    this.#lose("it was not renewed in time");
  }

  #lose(why: string): void {
    if (this.#released) return;
    void this.release();
    this.#lost.abort(
      new LockLostError(`the lock ${this.#lease.name} is lost: ${why}`, { cause: this.#renewalFailure }),
    );
  }
}
