const GRACE_MILLIS = 10_000;

/**
 * The IP addresses of a host. Weighted and multivalue records answer each lookup with only some addresses, so one counts
 * as gone only after lookups have lacked it for a while.
 */
export class HostAddresses {
  #latest: string[] = [];
  readonly #absentSinceMillis = new Map<string, number>();

  record(found: string[], nowMillis: number): void {
    const absent = this.#absentSinceMillis;
    for (const address of this.#latest) absent.set(address, nowMillis);
    for (const [address, sinceMillis] of absent)
      if (found.includes(address) || nowMillis - sinceMillis >= GRACE_MILLIS) absent.delete(address);
    this.#latest = found;
  }

  /** False if the host is an IP address, which is never looked up. */
  isGone(address: string): boolean {
    return this.#latest.length > 0 && !this.#latest.includes(address) && !this.#absentSinceMillis.has(address);
  }
}
