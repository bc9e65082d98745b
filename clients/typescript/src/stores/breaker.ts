import { setTimeout as pause } from "node:timers/promises";
import type { GrammeError } from "../errors.js";
import { outageOf } from "./order.js";

const PROBE_PAUSE_MILLIS = 250;

/** Remembers an outage, and probes in the background until it ends or the client is closed. */
export class CircuitBreaker {
  #outage: GrammeError | undefined;
  #isProbing = false;

  constructor(private readonly probe: () => Promise<unknown>) {}

  get isDown(): boolean {
    return this.#outage !== undefined;
  }

  throwIfDown(): void {
    if (this.#outage) throw this.#outage;
  }

  async watch<T>(work: () => Promise<T>): Promise<T> {
    try {
      const result = await work();
      this.#outage = undefined;
      return result;
    } catch (error) {
      this.#outage = outageOf(error);
      if (!this.#isProbing) void this.#probeWhileDown();
      throw error;
    }
  }

  async #probeWhileDown(): Promise<void> {
    this.#isProbing = true;
    while (this.#outage) {
      await pause(PROBE_PAUSE_MILLIS, undefined, { ref: false });
      await Promise.allSettled([this.watch(this.probe)]);
    }
    this.#isProbing = false;
  }
}
