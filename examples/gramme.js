// Asks a Gramme cluster with failover. All attempts of a write have the same idempotency key, so it is applied once.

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

// Never throws. Without a response the status is 599.
async function attempt(url, options) {
  try {
    const response = await fetch(url, options);
    const text = await response.text();
    const json = text && /json/.test(response.headers.get("Content-Type")) ? JSON.parse(text) : undefined;
    return { status: response.status, headers: response.headers, text, json, ...attributesOf(response) };
  } catch (error) {
    const isUnsent = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN"].includes(error.cause?.code);
    const json = isUnsent ? { outcome: "failed" } : undefined;
    return { status: 599, text: String(error.cause ?? error), json };
  }
}

// `nodes` are addresses such as http://127.0.0.1:8081, and `key` is the secret of an access key. Returns a function
// that sends a request, with `body` as JSON and the options of headersOf. For a success, siblings (300) or a missing
// key (404), it returns { status, headers, text, json } and the fields of attributesOf.
export function connect(nodes, { key } = {}) {
  const silentUntil = new Map();
  const isSilent = (node) => (silentUntil.get(node) ?? 0) > performance.now();
  let turn = 0;
  return async (method, path, body, options = {}) => {
    const headers = {
      ...headersOf(options),
      ...(key && { Authorization: `Bearer ${key}` }),
      ...(method !== "GET" && { "Idempotency-Key": randomUUID() }),
      ...(body !== undefined && { "Content-Type": "application/json" }),
    };
    const request = { method, headers, body: JSON.stringify(body) };
    const lastAttempt = performance.now() + TIMEOUT_MS - ATTEMPT_MS;
    const first = turn++;
    let [outcome, untried, retryAfter] = ["failed", [], 0];
    for (let round = 0; ; ) {
      if (untried.length === 0) [untried, retryAfter] = [nodes.map((_, i) => nodes[(first + i) % nodes.length]), 0];
      const node = untried.sort((a, b) => isSilent(a) - isSilent(b)).shift();
      const response = await attempt(node + path, { ...request, signal: AbortSignal.timeout(ATTEMPT_MS) });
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
