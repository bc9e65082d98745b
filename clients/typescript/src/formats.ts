import { isUtf8 } from "node:buffer";
import { isUint8Array } from "node:util/types";
import { utf8 } from "./arguments.js";
import { parse, stringify } from "./json.js";

/** Converts between values and their stored bytes. Both functions throw if they would lose something. */
export interface Format<T> {
  contentType: string;
  encode(value: T): Uint8Array;
  decode(bytes: Buffer): T;
}

const text: Format<string> = {
  contentType: "text/plain; charset=utf-8",
  encode(value) {
    if (typeof value !== "string") throw new TypeError(`the format "text" takes only strings`);
    return utf8(value);
  },
  decode(bytes) {
    if (!isUtf8(bytes)) throw new TypeError("it is not UTF-8");
    return bytes.toString();
  },
};

const json: Format<unknown> = {
  contentType: "application/json",
  encode: (value) => Buffer.from(stringify(value)),
  decode: (bytes) => parse(text.decode(bytes).replace(/^\uFEFF/, "")),
};

const bytes: Format<Uint8Array> = {
  contentType: "application/octet-stream",
  encode(value) {
    if (!isUint8Array(value)) throw new TypeError(`the format "bytes" takes only a Buffer or a Uint8Array`);
    return value;
  },
  decode: (stored) => stored,
};

export const FORMATS = { json, text, bytes };

export function formatOf<T>(given: keyof typeof FORMATS | Format<T>): Format<T> {
  const format = typeof given === "string" ? FORMATS[given] : given;
  if (!format?.contentType || !format.encode || !format.decode) {
    throw new TypeError(`format must be "json", "text", "bytes", or an object with contentType, encode and decode`);
  }
  return format as Format<T>;
}
