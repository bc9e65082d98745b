import type { Gramme } from "../gramme.js";

/** The longest that a node accepts. */
const MAX_TTL_SECONDS = 10 * 365 * 86_400;

/** Returns a function that runs `setUp` until it has succeeded once, so that a service can start during an outage. */
export function lazily<T>(setUp: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => {
    result ??= setUp().catch((error) => {
      result = undefined;
      throw error;
    });
    return result;
  };
}

export function checkClient(client: Gramme): void {
  if (typeof client?.bucket !== "function") throw new TypeError("client must be the result of connect()");
}

export function ttlSecondsOf(millis: number): number {
  return Math.max(1, Math.min(MAX_TTL_SECONDS, millis / 1_000));
}
