import { CALL_OPTIONS, type CallOptions, checkName, checkOptions, wholeNumber } from "../arguments.js";
import { ignoreFailedCondition } from "../errors.js";
import type { Keyspace } from "../keyspace.js";
import type { Stored } from "../stored.js";
import type { Call } from "../transport/call.js";

export interface RateLimit {
  /** The permits of each key in one window. */
  limit: number;
  windowSeconds: number;
}

export interface Verdict {
  allowed: boolean;
  /** The permits that are left in this window. */
  remaining: number;
  /** The time until this window ends. */
  resetAfterMillis: number;
}

export interface Usage {
  used: number;
}

/**
 * An exact limit for fixed windows, each of which begins with its first permit. A window is the key `rate:SECONDS:KEY`
 * of a strong bucket, as in the Java client. A refused call only reads, and uses no permits.
 */
export class RateLimiter {
  readonly #keyspace: Keyspace<Usage>;
  readonly #limit: number;
  readonly #windowSeconds: number;

  constructor(keyspace: Keyspace<Usage>, options: RateLimit) {
    checkOptions(options, ["limit", "windowSeconds"]);
    this.#keyspace = keyspace;
    this.#limit = wholeNumber("limit", options.limit, 1);
    this.#windowSeconds = wholeNumber("windowSeconds", options.windowSeconds, 1);
  }

  /** Takes one permit, or all of `permits` or none. If the cluster can't decide, it throws. */
  async tryAcquire(key: string, options: CallOptions & { permits?: number | undefined } = {}): Promise<Verdict> {
    checkOptions(options, ["permits", ...CALL_OPTIONS]);
    const window = `rate:${this.#windowSeconds}:${checkName("a key", key)}`;
    const permits = wholeNumber("permits", options.permits ?? 1, 1, this.#limit);
    return this.#keyspace.transport.call(options, async (call) => {
      await this.#keyspace.requireStrong(call, "a rate limiter");
      for (;;) {
        const verdict = await this.#attempt(call, window, permits).catch(ignoreFailedCondition);
        if (verdict) return verdict;
      }
    });
  }

  async #attempt(call: Call, window: string, permits: number): Promise<Verdict | undefined> {
    const keyspace = this.#keyspace;
    const before = keyspace.decoder.stored(window, await keyspace.fetch(call, window));
    if (!before) {
      await keyspace.send(
        call,
        keyspace.put(window, { used: permits }, { ifAbsent: true, ttlSeconds: this.#windowSeconds }),
      );
      return this.#verdict(true, permits);
    }
    const { used } = before.value;
    if (used + permits > this.#limit) return this.#verdict(false, used, before);
    const change = { if: { "/used": { atMost: this.#limit - permits } }, increment: { "/used": permits } };
    const answer = await keyspace.send(call, { ...keyspace.patch(window, change), returnsValue: true });
    if (answer.isAbsent) return undefined;
    // The answer to a retry may have no body.
    const after = keyspace.decoder.stored(window, answer);
    return this.#verdict(true, after?.value.used ?? used + permits, after ?? before);
  }

  #verdict(allowed: boolean, used: number, window?: Stored<Usage>): Verdict {
    const leftMillis = (window?.expires?.getTime() ?? Infinity) - this.#keyspace.transport.nowMillis;
    return {
      allowed,
      remaining: Math.max(0, this.#limit - used),
      resetAfterMillis: Math.max(0, Math.min(leftMillis, 1_000 * this.#windowSeconds)),
    };
  }
}
