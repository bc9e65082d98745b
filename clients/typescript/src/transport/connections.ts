import http from "node:http";
import https from "node:https";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { Answer } from "./answer.js";
import { after } from "./call.js";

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
  cancel(): void;
}

/** A node closes idle connections after 75 s, and many load balancers after 60 s. */
const IDLE_MILLIS = 30_000;
/** A node's default limit. It closes the connection of a larger value, which would hide its reason from a sender. */
const MAX_UNANNOUNCED_BYTES = 1 << 20;
const MAX_HEADER_BYTES = 1 << 20;

/** Sends single HTTP requests. `fetch` won't do: it takes no CA, and resolves the keys `.` and `..` in a path. */
export class Connections {
  readonly #plain = new http.Agent({ keepAlive: true, timeout: IDLE_MILLIS });
  readonly #secure: https.Agent;

  constructor(tls: ConnectionOptions) {
    const context = Object.keys(tls).length > 0 && { secureContext: createSecureContext(tls) };
    this.#secure = new https.Agent({ ...context, ...tls, keepAlive: true, timeout: IDLE_MILLIS });
  }

  /** @param patienceMillis for everything from the lookup of the host to the last byte of the response */
  send(url: string, request: HttpRequest, patienceMillis: number): Exchange {
    const outgoing = this.#open(new URL(url), request);
    let isConnected = false;
    outgoing.once("socket", (socket) => {
      if (!socket.connecting && !socket.destroyed) isConnected = true;
      else
        socket.once(outgoing.protocol === "https:" ? "secureConnect" : "connect", () => {
          isConnected = true;
        });
    });
    const answer = new Promise<Answer>((resolve) => {
      const fail = (error: Error) => {
        cancelTimer();
        resolve(Answer.none(url, isConnected, describe(url, error), error));
        outgoing.destroy();
      };
      const cancelTimer = after(patienceMillis, () => fail(new Error("no complete response in time")));
      outgoing.on("error", fail).once("response", (response) => {
        const chunks: Buffer[] = [];
        response.on("error", fail).on("data", (chunk) => chunks.push(chunk));
        response.once("end", () => {
          cancelTimer();
          resolve(
            new Answer(url, response.statusCode ?? 0, response.headers as Answer["headers"], Buffer.concat(chunks)),
          );
          if (!outgoing.writableEnded) outgoing.destroy();
        });
      });
    });
    return { answer, cancel: () => outgoing.destroy() };
  }

  #open(url: URL, { method, path, headers, body }: HttpRequest): http.ClientRequest {
    const prefix = url.pathname.replace(/\/$/, "");
    const isSecure = url.protocol === "https:";
    const asksFirst = body !== undefined && body.length > MAX_UNANNOUNCED_BYTES;
    const outgoing = (isSecure ? https : http).request(url, {
      method,
      // A link that came through a proxy already begins with the proxy's own path, which another node may lack.
      path: prefix + path.replace(/^.*?(?=\/v1\/(kv|deletes)\/)/, ""),
      headers: { ...headers, ...(asksFirst && { expect: "100-continue", "content-length": body.length }) },
      agent: isSecure ? this.#secure : this.#plain,
      maxHeaderSize: MAX_HEADER_BYTES,
    });
    return asksFirst ? outgoing.once("continue", () => outgoing.end(body)) : outgoing.end(body);
  }

  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

function describe(url: string, { code = "", message }: NodeJS.ErrnoException): string {
  if (/CERT|SIGNATURE|SSL|EPROTO/.test(code))
    return `${message.trim()}. Check that the node uses TLS, and that the client has its CA`;
  if (code === "ECONNRESET" && url.startsWith("http:")) return `${message}. If the node uses TLS, write https://`;
  return message || code;
}
