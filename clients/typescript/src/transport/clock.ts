// Fake timers in an application's tests replace the global one, which would shift the dates of later writes.
import { performance } from "node:perf_hooks";

const PERIOD_MILLIS = 2_000;
/** Clocks drift apart by a few milliseconds in this time. */
const VALID_MILLIS = 60_000;
const MAX_DEADLINE_MILLIS = 5_000;

/** The latest of the nodes' clocks, as their responses have shown them. This machine's wall clock may be wrong. */
export class ClusterClock {
  /** The highest difference from the monotonic clock in this period, and in the one before. */
  #offsetMillis = -Infinity;
  #earlierOffsetMillis = -Infinity;
  #periodBeganMillis = -Infinity;

  /** @param clusterMillis 0 if the node is not sure of its time */
  heard(clusterMillis: number): void {
    if (!(clusterMillis > 0)) return;
    const now = performance.now();
    if (now - this.#periodBeganMillis > PERIOD_MILLIS) {
      this.#earlierOffsetMillis = this.nowMillis() === undefined ? -Infinity : this.#offsetMillis;
      this.#offsetMillis = -Infinity;
      this.#periodBeganMillis = now;
    }
    this.#offsetMillis = Math.max(this.#offsetMillis, clusterMillis - now);
  }

  /** Returns undefined if no node has told the time lately. */
  nowMillis(): number | undefined {
    const now = performance.now();
    if (now - this.#periodBeganMillis > VALID_MILLIS) return undefined;
    return Math.floor(now + Math.max(this.#offsetMillis, this.#earlierOffsetMillis));
  }
}

/** The header `Gramme-Attempt` for the copies of a hedged write. It keeps a delayed copy from undoing later writes. */
export class AttemptTimes {
  readonly #beganMillis = performance.now();
  #copies = 0;

  constructor(
    private readonly clusterMillis: number,
    private readonly delayMillis: number,
  ) {}

  /** No second copy may be sent earlier. */
  get untilHedgeMillis(): number {
    return this.#beganMillis + this.delayMillis - performance.now();
  }

  nextHeader(): string {
    const hedge = this.clusterMillis + this.delayMillis;
    const allowedMillis = Math.min(MAX_DEADLINE_MILLIS, 2 * this.delayMillis * 2 ** this.#copies);
    const extra = this.#copies === 0 ? 0 : allowedMillis - this.untilHedgeMillis;
    this.#copies++;
    return `${this.clusterMillis + 1} ${hedge} ${Math.ceil(hedge + extra)}`;
  }
}
