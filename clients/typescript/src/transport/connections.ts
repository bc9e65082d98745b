import http from "node:http";
import https from "node:https";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { isCertificateRefusal } from "../errors.js";
import { Answer } from "./answer.js";
import { after } from "./call.js";
import { Pool } from "./pool.js";

export interface HttpRequest {
  method: string;
  /** With the query, and percent-encoded. */
  path: string;
  headers?: Record<string, string>;
  body?: Buffer | undefined;
}

export interface Exchange {
  /** Never rejects. */
  answer: Promise<Answer>;
  /** Resolves as `answer` does, or with undefined if the attempt's time ends first. */
  timely: Promise<Answer | undefined>;
  cancel(): void;
}

/** Discovered nodes come and go. */
const MAX_POOLS = 256;
/** A node's default limit. It closes the connection of a larger value, which would hide its reason from a sender. */
const MAX_UNANNOUNCED_BYTES = 1 << 20;
/** How long a cancelled read may go on connecting. */
const HANDSHAKE_MILLIS = 1_000;
const MAX_HEADER_BYTES = 1 << 20;

/** Sends single HTTP requests. `fetch` won't do: it takes no CA, and resolves the keys `.` and `..` in a path. */
export class Connections {
  readonly #pools = new Map<string, Pool>();
  readonly #tls: ConnectionOptions;

  constructor(tls: ConnectionOptions) {
    const context = Object.keys(tls).length > 0 && { secureContext: createSecureContext(tls) };
    this.#tls = { ...context, ...tls };
  }

  /** @param limitMillis for everything from the lookup of the host to the last byte of the response */
  send(url: string, request: HttpRequest, attemptMillis: number, limitMillis = attemptMillis): Exchange {
    const pool = this.#poolOf(url);
    const outgoing = this.#open(new URL(url), request, pool);
    let isConnected = false;
    let isGivenUp = false;
    outgoing.once("socket", (socket) => {
      if (!socket.connecting && !socket.destroyed) isConnected = true;
      else
        socket.once(outgoing.protocol === "https:" ? "secureConnect" : "connect", () => {
          isConnected = true;
        });
    });
    const cancel = () => {
      isGivenUp = true;
      // Otherwise, a node whose handshake takes longer than a hedge would never get a connection.
      if (request.method === "GET" && !isConnected) setTimeout(() => outgoing.destroy(), HANDSHAKE_MILLIS).unref();
      else outgoing.destroy();
    };
    const suspect = () => pool.suspect(outgoing.socket?.remoteAddress, attemptMillis / 2);
    const answer = new Promise<Answer>((resolve) => {
      const fail = (error: Error) => {
        cancelTimer();
        if (isConnected && !isGivenUp) pool.suspect(outgoing.socket?.remoteAddress, 0);
        resolve(Answer.none(url, isConnected && !isCertificateRefusal(error), describe(url, error), error));
        outgoing.destroy();
      };
      const cancelTimer = after(limitMillis, () => {
        suspect();
        isGivenUp = true;
        fail(new Error("no complete response in time"));
      });
      outgoing.on("error", fail).once("response", (response) => {
        const chunks: Buffer[] = [];
        response.on("error", fail).on("data", (chunk) => chunks.push(chunk));
        response.once("end", () => {
          cancelTimer();
          resolve(
            new Answer(url, response.statusCode ?? 0, response.headers as Answer["headers"], Buffer.concat(chunks)),
          );
          if (!outgoing.writableEnded) cancel();
        });
      });
    });
    if (attemptMillis >= limitMillis) return { answer, timely: answer, cancel };
    const timely = new Promise<Answer | undefined>((resolve) => {
      const cancelTimer = after(attemptMillis, () => {
        suspect();
        resolve(undefined);
      });
      void answer.then(resolve).then(cancelTimer);
    });
    return { answer, timely, cancel };
  }

  #poolOf(url: string): Pool {
    let pool = this.#pools.get(url);
    if (pool) return pool;
    if (this.#pools.size >= MAX_POOLS)
      for (const [other, { isEmpty }] of this.#pools) if (isEmpty) this.#pools.delete(other);
    pool = new Pool(url.startsWith("https:") ? this.#tls : undefined);
    this.#pools.set(url, pool);
    return pool;
  }

  #open(url: URL, { method, path, headers, body }: HttpRequest, { agent }: Pool): http.ClientRequest {
    const prefix = url.pathname.replace(/\/$/, "");
    const isSecure = url.protocol === "https:";
    const asksFirst = body !== undefined && body.length > MAX_UNANNOUNCED_BYTES;
    const outgoing = (isSecure ? https : http).request(url, {
      method,
      // A link that came through a proxy already begins with the proxy's own path, which another node may lack.
      path: prefix + path.replace(/^.*?(?=\/v1\/(kv|deletes)\/)/, ""),
      headers: { ...headers, ...(asksFirst && { expect: "100-continue", "content-length": body.length }) },
      agent,
      maxHeaderSize: MAX_HEADER_BYTES,
    });
    return asksFirst ? outgoing.once("continue", () => outgoing.end(body)) : outgoing.end(body);
  }

  close(): void {
    for (const { agent } of this.#pools.values()) agent.destroy();
  }
}

function describe(url: string, { code = "", message }: NodeJS.ErrnoException): string {
  if (/CERT|SIGNATURE|SSL|EPROTO/.test(code))
    return `${message.trim()}. Check that the node uses TLS, and that the client has its CA`;
  if (/ECONNRESET|EPIPE|HPE_INVALID_CONSTANT/.test(code) && url.startsWith("http:"))
    return `${message}. If the node uses TLS, write https://`;
  return message || code;
}
