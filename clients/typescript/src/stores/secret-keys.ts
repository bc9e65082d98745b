// A session's id is enough to take the session over, and the key of a cache entry may be a token too.

import type { Key } from "../arguments.js";
import { GrammeError } from "../errors.js";
import { Keyspace, type WriteConditions } from "../keyspace.js";
import type { Operation } from "../operation.js";

const HIDDEN = "***";
/** A shorter key is no secret, and may occur in a message by chance. */
const MIN_SECRET_LENGTH = 8;

/** Sends its keys in the bodies of requests, because proxies log URLs, and HTTP instrumentation puts them in spans. */
export class SecretKeyspace<T> extends Keyspace<T> {
  override operation(op: Operation["op"], key: Key, conditions?: WriteConditions): Operation {
    return { ...super.operation(op, key, conditions), hasSecretKey: true };
  }
}

/** Returns a handler for `catch` that throws its error again, without the keys of this bucket. */
export function hidingKeys(bucket: string, key = ""): (error: unknown) => never {
  // URLs and nodes name a key after its bucket. The cursor of a listing contains the last key of the page before.
  const named = new RegExp(`(?<=${bucket.replace(/[^\w-]/g, "\\$&")}/|[?&]cursor=)\\S*[^\\s:]`, "g");
  const redact = (text: string) =>
    (key.length < MIN_SECRET_LENGTH ? text : text.replaceAll(key, HIDDEN)).replace(named, HIDDEN);
  return (error) => {
    for (let each = error; each instanceof Error; each = each.cause) {
      for (const fields of each instanceof GrammeError ? [each, each.problem] : [each]) {
        for (const name of ["message", "stack", "detail", "instance"]) {
          const text = Reflect.get(fields, name);
          if (typeof text === "string") Reflect.set(fields, name, redact(text));
        }
      }
    }
    throw error;
  };
}
