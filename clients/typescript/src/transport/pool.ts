import dns, { type LookupOptions } from "node:dns";
import http from "node:http";
import https from "node:https";
import type { LookupFunction, Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { HostAddresses } from "./host-addresses.js";

/** A node closes idle connections after 75 s, and many load balancers after 60 s. */
const IDLE_MILLIS = 30_000;
/** Spreads a busy client over the new nodes behind a load balancer. */
const MAX_AGE_MILLIS = 60_000;
/** Node.js neither caches names nor tells their time to live. */
const LOOKUP_MILLIS = 2_000;

/** The connections to one URL. It retires those that are old, probably dead, or at an address that the name has lost. */
export class Pool {
  readonly agent: http.Agent;
  readonly #resolve: LookupFunction | undefined;
  readonly #uses = new WeakMap<Socket, { lastMillis: number; retireMillis: number }>();
  readonly #addresses = new HostAddresses();
  #suspectedAddress: string | undefined;
  #nextLookup: NodeJS.Timeout | undefined;

  /** @param tls undefined for plain HTTP */
  constructor(tls: ConnectionOptions | undefined) {
    const options = { ...tls, keepAlive: true, timeout: IDLE_MILLIS, lookup: this.#lookUp };
    this.#resolve = tls?.lookup;
    this.agent = tls ? new https.Agent(options) : new http.Agent(options);
    this.agent.on("free", (socket: Socket) => this.#released(socket));
  }

  get isEmpty(): boolean {
    return Object.keys({ ...this.agent.sockets, ...this.agent.freeSockets }).length === 0;
  }

  /** A connection to this address is silent or broken, so those that have been idle for this long probably are too. */
  suspect(address: string | undefined, idleMillis: number): void {
    this.#suspectedAddress = address ?? this.#suspectedAddress;
    this.#closeIdle((socket) => performance.now() - (this.#uses.get(socket)?.lastMillis ?? 0) >= idleMillis);
  }

  #released(socket: Socket): void {
    const lastMillis = performance.now();
    // Connections that were opened together should not all end together.
    const retireMillis = this.#uses.get(socket)?.retireMillis ?? lastMillis + MAX_AGE_MILLIS * (1 - Math.random() / 4);
    this.#uses.set(socket, { lastMillis, retireMillis });
    if (lastMillis > retireMillis || this.#hasMoved(socket)) this.#closeIdle((idle) => idle === socket);
  }

  #hasMoved(socket: Socket): boolean {
    return this.#addresses.isGone(socket.remoteAddress ?? "");
  }

  #closeIdle(condition: (socket: Socket) => boolean): void {
    for (const socket of Object.values(this.agent.freeSockets).flat())
      if (socket && condition(socket)) socket.destroy();
  }

  readonly #lookUp: LookupFunction = (host, options, done) => {
    (this.#resolve ?? dns.lookup)(host, { ...options, all: true }, (error, found, family = 0) => {
      this.#nextLookup ??= setTimeout(() => this.#lookUpAgain(host, options), LOOKUP_MILLIS).unref();
      if (error) return done(error, []);
      const all = typeof found === "string" ? [{ address: found, family }] : found;
      const next = all.findIndex(({ address }) => address === this.#suspectedAddress) + 1;
      const ordered = [...all.slice(next), ...all.slice(0, next)];
      const addresses = all.map(({ address }) => address);
      this.#addresses.record(addresses, performance.now());
      this.#closeIdle((socket) => this.#hasMoved(socket));
      const [first] = ordered;
      return options.all || !first ? done(null, ordered) : done(null, first.address, first.family);
    });
  };

  /** Connections that work outlast a failure of DNS. */
  #lookUpAgain(host: string, options: LookupOptions): void {
    this.#nextLookup = undefined;
    if (!this.isEmpty) this.#lookUp(host, options, () => {});
  }
}
