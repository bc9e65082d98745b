// Asks a Gramme cluster with failover. All attempts of a write have the same idempotency key, so it is applied once.
// This is a single file to copy. The package gramme-client does much more: see docs/develop/typescript-client.md.
//
// A call returns the response if the request succeeds, if the key is missing (404), or if it has siblings (300).
// Otherwise it throws a GrammeError. A response's `unconfirmed` is true if the node could not reach the key's owners.
// Prefer PATCH to reading and writing back: a PUT replaces the expiry and the metadata, and JavaScript rounds numbers
// with more than 15 digits.

import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";

// All attempts must end while the cluster remembers the idempotency key, which is 15 s for a busy strong key.
const [TIMEOUT_MS, ATTEMPT_MS, SHUNNED_MS] = [10_000, 3_000, 5_000];

// `outcome` is "failed" if nothing was written, and "unknown" if the write may still take effect.
export class GrammeError extends Error {
  constructor(message, status, outcome) {
    super(message);
    Object.assign(this, { status, outcome });
  }
}

const METADATA = "gramme-meta-";

// Returns what a write needs to replace this value and keep its expiry and metadata.
function attributesOf({ headers, status }) {
  const expires = headers.has("Gramme-Expires") ? new Date(headers.get("Gramme-Expires")) : undefined;
  const metadata = [...headers].filter(([name]) => name.startsWith(METADATA));
  // A write without a time to live gets the bucket's, which is right only for a new value.
  const withoutExpiry = status === 200 ? "never" : undefined;
  return {
    context: headers.get("Gramme-Context") ?? undefined,
    etag: headers.get("ETag") ?? undefined,
    expires,
    ttl: expires ? Math.max(1, Math.round((expires - Date.now()) / 1000)) : withoutExpiry,
    metadata: Object.fromEntries(metadata.map(([name, value]) => [name.slice(METADATA.length), value])),
  };
}

// A misspelled condition must not turn into an unconditional write.
function headersOf({ ttl, context, ifMatch, ifNoneMatch, metadata = {}, returnValue, ...others }) {
  if (Object.keys(others).length > 0) throw new TypeError(`unknown options: ${Object.keys(others)}`);
  const headers = [
    ["Gramme-Ttl", typeof ttl === "number" ? Math.ceil(ttl) : ttl],
    ["Gramme-Context", context],
    ["If-Match", ifMatch],
    ["If-None-Match", ifNoneMatch],
    ["Prefer", returnValue ? "return=representation" : undefined],
    ...Object.entries(metadata).map(([name, value]) => [METADATA + name, value]),
  ];
  return Object.fromEntries(new Headers(headers.filter(([, value]) => value !== undefined)));
}

// For JSON.stringify, which would write null or {} for these values.
function refuseLosses(name, converted) {
  const isObject = typeof converted === "object" && converted !== null && !Array.isArray(converted);
  const isLost =
    ArrayBuffer.isView(this[name]) ||
    (this[name] instanceof Date && converted === null) ||
    (isObject && Object.prototype.toString.call(converted) !== "[object Object]") ||
    (typeof converted === "number" && !Number.isFinite(converted)) ||
    ["function", "symbol"].includes(typeof converted) ||
    (converted === undefined && Array.isArray(this));
  if (isLost) throw new TypeError(`JSON can't carry ${name ? `the field ${name}` : "the body"}. Convert it first`);
  return converted;
}

// Returns a Blob, which has a content type and stays the same for all attempts.
function contentOf(body) {
  if (body === undefined || body instanceof Blob) return body;
  return ArrayBuffer.isView(body) || body instanceof ArrayBuffer
    ? new Blob([body], { type: "application/octet-stream" })
    : new Blob([JSON.stringify(body, refuseLosses)], { type: "application/json" });
}

// A node does not check that a value is what its content type says.
function jsonOf(text, contentType) {
  try {
    return /json/i.test(contentType) ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

function urlsOf(addresses) {
  // A comma separates addresses, unless it is part of a password.
  const texts = [addresses ?? []].flat().flatMap((list) => String(list).split(/,(?![^/]*@)/));
  const given = texts.map((text) => text.trim()).filter(Boolean);
  const invalid = given.length === 0 ? "" : given.find((text) => !/^https?:\/\/[^\s?#]+$/i.test(text));
  if (invalid !== undefined) throw new TypeError(`invalid URL '${invalid.replace(/.*@/, "")}'. Use http://HOST:PORT`);
  return given.map((text) => new URL(text));
}

function authorizationOf(key, urls) {
  if (key) return `Bearer ${key.trim()}`;
  const url = urls.find(({ username, password }) => username || password);
  return url && `Basic ${Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString("base64")}`;
}

// Never throws. Without a response the status is 599.
async function attempt(request) {
  try {
    const response = await fetch(request, { signal: AbortSignal.timeout(ATTEMPT_MS) });
    const bytes = Buffer.from(await response.arrayBuffer());
    const text = new TextDecoder().decode(bytes);
    const json = jsonOf(text, response.headers.get("Content-Type"));
    const { status, headers } = response;
    const unconfirmed = headers.has("Gramme-Unconfirmed");
    return { status, headers, bytes, text, json, unconfirmed, ...attributesOf(response) };
  } catch (error) {
    const isUnsent = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN"].includes(error.cause?.code);
    const json = isUnsent ? { outcome: "failed" } : undefined;
    return { status: 599, text: String(error.cause ?? error), json };
  }
}

// `addresses` are URLs such as http://127.0.0.1:8081, in an array or separated by commas, and `key` is the secret of an
// access key. Returns a function that sends a request, with `body` as bytes or JSON and the options of headersOf. For a
// success, siblings (300) or a missing key (404), it returns { status, headers, bytes, text, json } and the fields of
// attributesOf. `json` is undefined unless the body is valid JSON. `unconfirmed` is true if the node could not reach
// the key's owners, so that a missing key may exist.
export function connect(addresses, { key, ...others } = {}) {
  if (Object.keys(others).length > 0) throw new TypeError(`unknown options: ${Object.keys(others)}`);
  const urls = urlsOf(addresses);
  const nodes = urls.map((url) => url.origin + url.pathname.replace(/\/+$/, ""));
  const authorization = authorizationOf(key, urls);
  const silentUntil = new Map();
  const isSilent = (node) => (silentUntil.get(node) ?? 0) > performance.now();
  let turn = 0;
  return async (method, path, body, options = {}) => {
    // fetch would turn these into the path of another key.
    if (/^(?!\/)|[#\t\n\r]| $|^[^?]*(\\|\/(\.|%2e){1,2}([/?]|$))/i.test(path)) {
      throw new TypeError(`invalid path ${path}. Use encodeURIComponent, and a batch for the keys . and ..`);
    }
    const headers = {
      ...headersOf(options),
      ...(authorization && { Authorization: authorization }),
      ...(method !== "GET" && { "Idempotency-Key": randomUUID() }),
    };
    const request = { method, headers, body: contentOf(body) };
    const lastAttempt = performance.now() + TIMEOUT_MS - ATTEMPT_MS;
    const first = turn++;
    let [outcome, untried, retryAfter] = ["failed", [], 0];
    for (let round = 0; ; ) {
      if (untried.length === 0) [untried, retryAfter] = [nodes.map((_, i) => nodes[(first + i) % nodes.length]), 0];
      const node = untried.sort((a, b) => isSilent(a) - isSilent(b)).shift();
      // A link that came through a proxy already begins with the proxy's own path.
      const { origin, pathname } = new URL(node);
      const response = await attempt(new Request((path.startsWith(`${pathname}/`) ? origin : node) + path, request));
      const { status, json } = response;
      if (status <= 300 || status === 304 || json?.type === "urn:gramme:problem:key-not-found") return response;
      if (status === 599) silentUntil.set(node, performance.now() + SHUNNED_MS);
      // A later refusal does not take back an attempt that may have been applied.
      if (method !== "GET" && status >= 500 && json?.outcome !== "failed") outcome = "unknown";
      retryAfter = Math.max(retryAfter, Number(response.headers?.get("Retry-After")) || 0);
      const wait = untried.length > 0 ? 0 : 1000 * retryAfter + Math.random() * 50 * 2 ** Math.min(round++, 4);
      const mayPass = status >= 500 || status === 408 || status === 429;
      const isRetried = mayPass && performance.now() + wait < lastAttempt;
      if (isRetried) await pause(wait);
      if (!isRetried || performance.now() > lastAttempt) {
        throw new GrammeError(`${method} ${node}${path}: ${response.text}`, status, outcome);
      }
    }
  };
}

// Sets properties of a bucket. A plain PUT would drop the indexes that a newer version of the service has added.
export async function ensure(gramme, bucket, { indexes = {}, ...properties }) {
  const path = `/v1/buckets/${bucket}`;
  const present = (await gramme("GET", path)).json.indexes ?? {};
  const isMissing = Object.keys(indexes).some((name) => !Object.hasOwn(present, name));
  return gramme("PUT", path, { ...properties, ...(isMissing && { indexes: { ...indexes, ...present } }) });
}
