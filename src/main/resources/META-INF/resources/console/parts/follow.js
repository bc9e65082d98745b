// Keeps a list up to date while people look at it.

const LEAST_PAUSE_MILLIS = 3000;
/** A list that is costly to read is read less often, so that an open tab adds little load. */
const PAUSE_PER_READ_TIME = 10;
const MOST_PAUSE_MILLIS = 30_000;
const TOO_MANY_REQUESTS = 429;

/**
 * Reads a list and draws it, and then again in the background until the view ends.
 *
 * @param read may return a result with a `refusal`. That is not asked for again, because the node audits each refusal
 * @returns the first result
 */
export async function follow(page, read, draw) {
  let pauseMillis;
  const timedRead = async () => {
    const began = performance.now();
    try {
      return await read();
    } finally {
      const wanted = PAUSE_PER_READ_TIME * (performance.now() - began);
      pauseMillis = Math.min(MOST_PAUSE_MILLIS, Math.max(LEAST_PAUSE_MILLIS, wanted));
    }
  };
  let found = await timedRead();
  draw(found);
  const again = async () => {
    await page.pause(pauseMillis);
    if (page.signal.aborted || found.refusal) return;
    const next = await timedRead().catch((error) => {
      if (error.status !== TOO_MANY_REQUESTS) throw error;
      return error;
    });
    // The access key has reached its rate limit. The list stays as it is until the next turn.
    if (next.status === TOO_MANY_REQUESTS) return;
    found = next;
    draw(found);
  };
  page.every(0, again);
  return found;
}
