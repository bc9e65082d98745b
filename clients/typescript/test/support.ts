import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse, request as send } from "node:http";
import type { AddressInfo } from "node:net";
import type { TestContext } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { type BucketProperties, connect } from "../src/index.js";

export const KINDS = {
  siblings: {},
  "last-write-wins": { conflictPolicy: "last-write-wins" },
  merge: { conflictPolicy: "merge" },
  strong: { consistency: "strong" },
} satisfies Record<string, BucketProperties>;

export function clusterUrls(): string {
  return process.env.GRAMME_URL ?? assert.fail("set GRAMME_URL to a test cluster, such as that of gramme server --dev");
}

export async function newBucket(properties: BucketProperties = {}): Promise<string> {
  const [name, client] = [randomUUID(), connect(clusterUrls())];
  await client.ensure(name, properties);
  await client.close();
  return name;
}

export async function until(condition: () => unknown): Promise<void> {
  for (const end = Date.now() + 60_000; !(await condition()); await pause(20)) {
    assert.ok(Date.now() < end, `never came true: ${condition}`);
  }
}

export async function collect<T>(items: AsyncIterable<T>, most = Infinity): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) if (all.push(item) === most) break;
  return all;
}

export function concurrently<T>(length: number, work: (index: number) => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length }, (_, index) => work(index)));
}

export type Handler = (response: ServerResponse, request: IncomingMessage) => unknown;

/** Starts a server that records its requests, and whose handler the test can replace. */
export async function fakeNode(test: TestContext, handler: Handler) {
  const node = { url: "", handler, requests: [] as IncomingMessage[] };
  const server = createServer((request, response) => {
    node.requests.push(request);
    node.handler(response, request);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  test.after(() => server.close().closeAllConnections());
  node.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return node;
}

export const silent: Handler = () => {};
export const hangingUp: Handler = (response) => response.destroy();

export function answering(status: number, json?: unknown, headers = {}): Handler {
  return (response) => response.writeHead(status, headers).end(JSON.stringify(json));
}

/** Passes a request to the cluster, and its response back if `isDelivered` agrees. */
export function forwarding(isDelivered: (request: IncomingMessage) => boolean = () => true): Handler {
  return (response, request) => {
    const { method, url: path, headers } = request;
    const upstream = send(clusterUrls().replace(/,.*/, ""), { method, path, headers }, (answer) => {
      if (isDelivered(request)) return answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      response.destroy();
      return answer.resume();
    });
    request.pipe(upstream);
  };
}
