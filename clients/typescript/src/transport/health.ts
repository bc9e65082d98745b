const AVOIDED_MILLIS = 5_000;
/** A single slow answer is usually due to the request or to a garbage collection. */
const MAX_STRIKES = 3;

/** Remembers which nodes have been silent or slow. They are asked last, apart from one request every five seconds. */
export class Health {
  readonly #nodes = new Map<string, { strikes: number; sinceMillis: number }>();

  isAvoided(url: string): boolean {
    const node = this.#nodes.get(url);
    return node !== undefined && node.strikes >= MAX_STRIKES && performance.now() - node.sinceMillis < AVOIDED_MILLIS;
  }

  isSilent(url: string): boolean {
    return this.isAvoided(url) && this.#nodes.get(url)?.strikes === Infinity;
  }

  /** Only this request finds out whether an avoided node has recovered. */
  asked(url: string): void {
    if (this.#nodes.has(url)) this.#add(url, 0);
  }

  wasPrompt(url: string): void {
    this.#nodes.delete(url);
  }

  wasSlow(url: string): void {
    this.#add(url, 1);
  }

  wasSilent(url: string): void {
    this.#add(url, Infinity);
  }

  #add(url: string, strikes: number): void {
    this.#nodes.set(url, { strikes: (this.#nodes.get(url)?.strikes ?? 0) + strikes, sinceMillis: performance.now() });
  }
}
