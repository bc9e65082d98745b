const MIN_DELAY_MILLIS = 10;
const MAX_DELAY_MILLIS = 2_000;
const FIRST_DELAY_MILLIS = 250;
const SAMPLES = 15;
const MAX_KINDS = 1_024;
const MAX_BUDGET = 100;
const HEDGES_PER_REQUEST = 0.1;

/**
 * Decides when a request that is still unanswered is also sent to another node (Dean and Barroso, "The Tail at Scale").
 * A budget keeps hedges from adding to an overload.
 */
export class Hedges {
  /** The latest times in milliseconds, for each kind of request. */
  readonly #latencies = new Map<string, number[]>();
  #budget = MAX_BUDGET;

  /** Four times the median, which one slow node among several hardly moves. */
  delayMillis(kind: string): number {
    const sorted = this.#latencies.get(kind)?.toSorted((a, b) => a - b) ?? [];
    const median = sorted[sorted.length >> 1];
    return median === undefined
      ? FIRST_DELAY_MILLIS
      : Math.max(MIN_DELAY_MILLIS, Math.min(MAX_DELAY_MILLIS, Math.ceil(4 * median)));
  }

  answered(kind: string, millis: number): void {
    if (this.#latencies.size > MAX_KINDS) this.#latencies.clear();
    this.#latencies.set(kind, [...(this.#latencies.get(kind) ?? []), millis].slice(-SAMPLES));
    this.#budget = Math.min(MAX_BUDGET, this.#budget + HEDGES_PER_REQUEST);
  }

  trySpend(): boolean {
    if (this.#budget < 1) return false;
    this.#budget--;
    return true;
  }
}
