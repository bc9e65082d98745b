import { MAX_TIMER_MILLIS } from "../arguments.js";

/** The deadline and the abort signals that all requests of one method call share. */
export class Call {
  readonly #deadlineMillis: number;
  readonly #signals: AbortSignal[];

  constructor(
    readonly timeoutMillis: number,
    ...signals: (AbortSignal | undefined)[]
  ) {
    this.#deadlineMillis = performance.now() + timeoutMillis;
    this.#signals = signals.filter((signal) => signal !== undefined);
  }

  get leftMillis(): number {
    return this.#deadlineMillis - performance.now();
  }

  /** A request with less time would likely end with an unknown outcome. */
  get hasTimeToRetry(): boolean {
    return this.leftMillis > this.timeoutMillis / 10;
  }

  throwIfAborted(): void {
    for (const signal of this.#signals) signal.throwIfAborted();
  }

  /** Returns the promise's result, or undefined if `millis` pass first. Throws as soon as the call is aborted. */
  async race<T>(promise: Promise<T> | undefined, millis = Infinity): Promise<T | undefined> {
    const cleanups: (() => void)[] = [];
    try {
      return await new Promise<T | undefined>((resolve, reject) => {
        promise?.then(resolve, reject);
        this.throwIfAborted();
        for (const signal of this.#signals) cleanups.push(onAbort(signal, () => reject(signal.reason)));
        if (millis < Infinity) cleanups.push(after(millis, () => resolve(undefined)));
      });
    } finally {
      for (const cleanup of cleanups) cleanup();
    }
  }

  async pause(millis: number): Promise<void> {
    await this.race(undefined, Math.min(millis, this.leftMillis));
  }
}

/**
 * Sets a timer, and returns a function that cancels it. After the application has blocked the event loop, responses
 * that arrived meanwhile are read first, so that no node gets the blame.
 */
export function after(millis: number, action: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined;
  const timer = setTimeout(
    () => {
      immediate = setImmediate(action);
    },
    Math.min(Math.max(0, Math.ceil(millis)), MAX_TIMER_MILLIS),
  );
  return () => {
    clearTimeout(timer);
    clearImmediate(immediate);
  };
}

const listeners = new WeakMap<AbortSignal, Set<() => void>>();

/** Returns a function that removes the action. All share one listener, because Node.js warns of more than ten. */
export function onAbort(signal: AbortSignal, action: () => void): () => void {
  const actions = listeners.get(signal) ?? new Set();
  if (!listeners.has(signal)) {
    listeners.set(signal, actions);
    signal.addEventListener("abort", () => {
      for (const each of actions) each();
    });
  }
  actions.add(action);
  return () => actions.delete(action);
}

export function backoffMillis(round: number): number {
  return Math.random() * 50 * 2 ** Math.min(round, 4);
}
