import { isDeepStrictEqual } from "node:util";
import type { Key } from "./arguments.js";
import { messageOf, UnreadableValueError } from "./errors.js";
import type { Format } from "./formats.js";
import { type Answer, METADATA } from "./transport/answer.js";

/** A value with what is stored beside it. */
export interface Stored<T> {
  value: T;
  /** For the option `context` of a write that is based on this read. */
  context: string;
  /** For the option `ifMatch`. */
  etag: string;
  contentType: string;
  metadata: Record<string, string>;
  expires: Date | undefined;
}

/** The result of a read, whether or not it has found a value. */
export interface Lookup<T> {
  value: T | undefined;
  stored: Stored<T> | undefined;
  /** The node could not reach the key's owners. A missing key may exist, and a value may be outdated or incomplete. */
  unconfirmed: boolean;
}

export interface Sibling {
  bytes: Buffer;
  contentType: string;
  metadata: Record<string, string>;
  expires?: string | undefined;
}

export type ListedSibling = Omit<Sibling, "bytes"> & { value: string; time: string; deleted: boolean };

/** A key as a listing, a stream or a 300 response shows it. */
export interface ListedKey {
  key?: string;
  keyBase64?: string;
  sort?: string;
  sortBase64?: string;
  siblings?: ListedSibling[];
}

export function namesOf({ key, keyBase64 = "", sort, sortBase64 }: ListedKey): { key: Key; sort: Key | undefined } {
  return {
    key: key ?? Buffer.from(keyBase64, "base64"),
    sort: sort ?? (sortBase64 && Buffer.from(sortBase64, "base64")),
  };
}

/** Returns them with the latest last. */
export function listedSiblings({ siblings = [] }: ListedKey): Sibling[] {
  return siblings
    .filter(({ deleted }) => !deleted)
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
    .map((sibling) => ({ ...sibling, bytes: Buffer.from(sibling.value, "base64") }));
}

export function siblingsOf(answer: Answer): Sibling[] {
  if (answer.status === 300) return listedSiblings(answer.json());
  if (answer.status !== 200) return [];
  const { headers, body } = answer;
  const metadata = Object.entries(headers)
    .filter(([name]) => name.startsWith(METADATA))
    .map(([name, value]) => [name.slice(METADATA.length), value]);
  return [
    {
      bytes: body,
      contentType: headers["content-type"] ?? "",
      metadata: Object.fromEntries(metadata),
      expires: headers["gramme-expires"],
    },
  ];
}

/** Returns when the last of the siblings expires. */
export function expiryOf(siblings: Sibling[]): Date | undefined {
  const millis = Math.max(...siblings.map(({ expires }) => (expires ? Date.parse(expires) : Infinity)));
  return Number.isFinite(millis) ? new Date(millis) : undefined;
}

/** Turns the siblings of a key into one value. */
export class Decoder<T> {
  constructor(
    private readonly bucket: string,
    private readonly format: Format<T>,
    private readonly merge: ((earlier: T, later: T) => T) | undefined,
  ) {}

  value(key: Key, siblings: Sibling[]): T | undefined {
    const values = siblings.map(({ bytes }) => this.#decode(key, bytes));
    const merge = this.merge;
    if (values.length > 1 && merge) return values.reduce((earlier, later) => merge(earlier, later));
    if (values.every((value) => isDeepStrictEqual(value, values[0]))) return values[0];
    throw new UnreadableValueError(
      `${this.bucket}/${key} has ${values.length} siblings. Give the bucket a merge function, or set its conflictPolicy to merge or last-write-wins`,
    );
  }

  stored(key: Key, answer: Answer): Stored<T> | undefined {
    const siblings = siblingsOf(answer);
    const latest = siblings.at(-1);
    return (
      latest && {
        value: this.value(key, siblings) as T,
        context: answer.headers["gramme-context"] ?? "",
        etag: answer.headers.etag ?? "",
        contentType: latest.contentType,
        metadata: Object.fromEntries(siblings.flatMap(({ metadata }) => Object.entries(metadata))),
        expires: expiryOf(siblings),
      }
    );
  }

  #decode(key: Key, bytes: Buffer): T {
    try {
      return this.format.decode(bytes);
    } catch (cause) {
      throw new UnreadableValueError(
        `${this.bucket}/${key} can't be read as ${this.format.contentType}: ${messageOf(cause)}. The format "bytes" reads any value`,
        { cause },
      );
    }
  }
}
