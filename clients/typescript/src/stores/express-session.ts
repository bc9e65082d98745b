import { callbackify, isDeepStrictEqual, promisify } from "node:util";
import { type SessionData, Store } from "express-session";
import { checkOptions, wholeNumber } from "../arguments.js";
import type { Bucket } from "../bucket.js";
import type { Gramme } from "../gramme.js";
import { checkClient, lazily, ttlSecondsOf } from "./setup.js";

export interface SessionStoreOptions {
  client: Gramme;
  /** `express-sessions` by default. The store makes it strong when it is first used. */
  bucket?: string | undefined;
  /** How long a session outlives its last request if its cookie has no `maxAge`: a day by default. */
  ttlSeconds?: number | undefined;
}

type Callback<T = void> = (error: unknown, result?: T) => void;

/**
 * A store for express-session. A request saves only the attributes that it has changed, so concurrent requests keep each
 * other's. It saves them only if the session still exists, so a late request can't undo a logout.
 */
export class GrammeSessionStore extends Store {
  readonly #bucket: () => Promise<Bucket<SessionData>>;
  readonly #ttlSeconds: number;
  /** What each session object held when it was loaded or last saved. */
  readonly #originals = new WeakMap<SessionData, { id: string; session: SessionData }>();

  constructor(options: SessionStoreOptions) {
    super();
    checkOptions(options, ["client", "bucket", "ttlSeconds"]);
    const { client, bucket = "express-sessions", ttlSeconds = 86_400 } = options;
    checkClient(client);
    const sessions = client.bucket<SessionData>(bucket);
    this.#ttlSeconds = wholeNumber("ttlSeconds", ttlSeconds, 1);
    this.#bucket = lazily(() => client.ensure(bucket, { consistency: "strong" }).then(() => sessions));
  }

  override get(id: string, callback: Callback<SessionData | null>): void {
    this.#run(callback, async (bucket) => {
      const session = await bucket.get(id);
      if (session) this.#originals.set(session, { id, session: copyOf(session) });
      return session ?? null;
    });
  }

  /** express-session copies what `get` has returned into the object that it later passes to `set`. */
  override createSession(...[request, loaded]: Parameters<Store["createSession"]>): ReturnType<Store["createSession"]> {
    const session = super.createSession(request, loaded);
    const original = this.#originals.get(loaded);
    if (original) this.#originals.set(session, original);
    return session;
  }

  override set(id: string, given: SessionData, callback?: Callback): void {
    this.#run(callback, async (bucket) => {
      const [session, original] = [copyOf(given), this.#originals.get(given)];
      const ttlSeconds = (saved: SessionData) => ttlSecondsOf(this.#leftMillis(saved));
      if (this.#leftMillis(session) <= 0) await bucket.delete(id);
      else if (original?.id !== id) await bucket.put(id, session, { ttlSeconds: ttlSeconds(session) });
      else await bucket.update(id, (stored) => stored && merge(original.session, session, stored), { ttlSeconds });
      this.#originals.set(given, { id, session });
    });
  }

  override touch(id: string, session: SessionData, callback?: Callback): void {
    this.#run(callback, async (bucket) => {
      const original = this.#originals.get(session)?.session;
      // express-session does not count a new `maxAge` as a change.
      if (original && settingsOf(original) !== settingsOf(copyOf(session)))
        await promisify(this.set).call(this, id, session);
      else await bucket.renew(id, { ttlSeconds: ttlSecondsOf(this.#leftMillis(session)) });
    });
  }

  override destroy(id: string, callback?: Callback): void {
    this.#run(callback, (bucket) => bucket.delete(id));
  }

  override all(callback: Callback<Record<string, SessionData>>): void {
    this.#run(callback, async (bucket) => {
      const entries: [string, SessionData][] = [];
      for await (const { key, value } of bucket.list()) entries.push([String(key), value]);
      return Object.fromEntries(entries);
    });
  }

  override length(callback: Callback<number>): void {
    this.#run(callback, async (bucket) => {
      let count = 0;
      for await (const { entries } of bucket.list().pages()) count += entries.length;
      return count;
    });
  }

  override clear(callback?: Callback): void {
    this.#run(callback, async (bucket) => {
      await bucket.deleteAll({ all: true });
    });
  }

  /** The stored `expires` is outdated after a `touch`, so it counts only if there is no `maxAge`. */
  #leftMillis({ cookie }: SessionData): number {
    if (typeof cookie?.originalMaxAge === "number") return cookie.originalMaxAge;
    return cookie?.expires ? new Date(cookie.expires).getTime() - Date.now() : 1_000 * this.#ttlSeconds;
  }

  #run<T>(callback: Callback<T> | undefined, work: (bucket: Bucket<SessionData>) => Promise<T>): void {
    const warn = (error: Error | null) => error && process.emitWarning(error);
    callbackify<T>(() => this.#bucket().then(work))(callback ?? warn);
  }
}

/** express-session defines a session's content by `JSON.stringify`, which turns a `Date` into a string. */
function copyOf(session: SessionData): SessionData {
  return JSON.parse(JSON.stringify(session));
}

/** Returns what the application may have changed in a cookie. express-session's own updates shift it by milliseconds. */
function settingsOf({ cookie }: SessionData): string {
  const maxAge = cookie?.originalMaxAge;
  return JSON.stringify({ ...cookie, expires: null, originalMaxAge: maxAge && Math.round(maxAge / 1_000) });
}

/** Applies the differences between `original` and `edited` to `stored`. */
function merge(original: SessionData, edited: SessionData, stored: SessionData): SessionData {
  const before = new Map(Object.entries(original));
  const changed = Object.entries(edited).filter(([name, value]) => !isDeepStrictEqual(value, before.get(name)));
  const kept = Object.entries(stored).filter(([name]) => Object.hasOwn(edited, name) || !before.has(name));
  const hasOtherCookie = settingsOf(edited) === settingsOf(original) && settingsOf(stored) !== settingsOf(original);
  return { ...Object.fromEntries([...kept, ...changed]), cookie: hasOtherCookie ? stored.cookie : edited.cookie };
}
