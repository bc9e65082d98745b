import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { ConnectionOptions } from "node:tls";

export interface Credentials {
  /** The secret of an access key, or the path of a file with it. */
  key?: string | undefined;
  /** Gives an access token for each request. */
  token?: (() => string | Promise<string>) | undefined;
  /** The cluster's CA in PEM, or the path of a file with it. */
  ca?: string | Buffer | undefined;
  /** Further options for TLS, such as the `cert` and `key` of a client certificate. */
  tls?: ConnectionOptions | undefined;
}

const SECRET = /^[!-~]{32,}$/;

/** Returns a function that gives the `Authorization` header; empty if there is none. */
export function authorizationOf({ key, token }: Credentials, urls: URL[]): () => Promise<string> {
  if (token !== undefined) {
    if (typeof token !== "function" || key) throw new TypeError("give either a key, or a function as token");
    return async () => `Bearer ${(await token()).trim()}`;
  }
  const header = key ? `Bearer ${secretOf(key.trim())}` : basicAuthorization(urls);
  return async () => header;
}

function basicAuthorization(urls: URL[]): string {
  const url = urls.find(({ username, password }) => username || password);
  return url ? `Basic ${Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString("base64")}` : "";
}

function secretOf(key: string): string {
  if (existsSync(key)) {
    const secret = readText(key).trim();
    if (SECRET.test(secret)) return secret;
    throw new TypeError(`${key} is not a key file: a secret is one word of at least 32 characters`);
  }
  // A secret in Base64 may contain slashes too.
  const isPath = /^(\.*|~)\/[^+=]*$|\.\w{1,6}$/.test(key) || (key.lastIndexOf("/") > 0 && existsSync(dirname(key)));
  if (isPath) throw new TypeError(`there is no key file ${key}. Is it mounted?`);
  if (!SECRET.test(key)) throw new TypeError("key is neither a file nor a secret, which has at least 32 characters");
  return key;
}

/** Windows writes UTF-16 with a byte-order mark, or puts one before UTF-8. */
function readText(file: string): string {
  const bytes = readFileSync(file);
  if (bytes[0] === 0xfe) bytes.swap16();
  return new TextDecoder(bytes[0] === 0xff ? "utf-16le" : "utf-8").decode(bytes);
}

export function tlsOf({ ca, tls }: Credentials, urls: URL[]): ConnectionOptions {
  if ((ca || tls) && urls.every((url) => url.protocol === "http:")) {
    throw new TypeError("ca and tls have no effect on URLs with http://. Write https://");
  }
  if (!ca) return { ...tls };
  const pem = typeof ca === "string" && !ca.includes("-----BEGIN") ? readText(ca) : ca.toString();
  try {
    new X509Certificate(pem);
  } catch (cause) {
    throw new TypeError("ca must be a certificate in PEM, such as the cluster's ca.crt", { cause });
  }
  return { ...tls, ca: pem };
}
