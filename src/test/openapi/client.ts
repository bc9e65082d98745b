// Uses every operation of the API by the types that are generated from its document. It is compiled, and run against a node.
import createClient from "openapi-fetch";
import type { components, paths } from "./gramme.js";

type Siblings = components["schemas"]["Siblings"];
type ReadResponses = paths["/v1/kv/{bucket}/{key}"]["get"]["responses"];

export async function useAll(baseUrl: string): Promise<string> {
  const client = createClient<paths>({ baseUrl });
  const path = { bucket: "carts", key: "anna" };
  const asItIs = { bodySerializer: (body: unknown) => body as Blob };

  // Values are bytes: a Blob goes in and comes out.
  const put = await client.PUT("/v1/kv/{bucket}/{key}", {
    params: { path, query: { w: 1 }, header: { "Gramme-Ttl": "60", "Idempotency-Key": "one" } },
    body: new Blob(["milk"]),
    ...asItIs,
  });
  const got = await client.GET("/v1/kv/{bucket}/{key}", { params: { path, query: { r: 1, quorum: "strict" } }, parseAs: "blob" });
  const value: Blob | undefined = got.data;
  const text = (await value?.text()) ?? "";
  const renewed = await client.PATCH("/v1/kv/{bucket}/{key}", { params: { path, header: { "Gramme-Ttl": "600" } } });
  check(renewed.response.headers.get("Gramme-Expires") !== null, "renewed");

  // Siblings have a type of their own, and fields that are there.
  await client.PUT("/v1/kv/{bucket}/{key}", { params: { path }, body: new Blob(["bread"]), ...asItIs });
  const both = await fetch(`${baseUrl}/v1/kv/carts/anna`);
  const siblings: ReadResponses[300]["content"]["application/json"] = (await both.json()) as Siblings;
  const all: string[] = siblings.siblings.filter((each) => !each.deleted).map((each) => each.text ?? atob(each.value));
  const expires: string | undefined = siblings.siblings[0]?.expires;
  check(both.status === 300 && all.length === 2 && expires !== undefined, "siblings");
  const latest = await client.GET("/v1/kv/{bucket}/{key}", { params: { path, query: { resolve: "latest" } }, parseAs: "text" });
  check(latest.response.status === 200, "latest");
  await client.HEAD("/v1/kv/{bucket}/{key}", { params: { path } });
  await client.DELETE("/v1/kv/{bucket}/{key}", { params: { path, header: { "Gramme-Context": siblings.context } } });
  await client.POST("/v1/kv/{bucket}", { params: { path: { bucket: "carts" } }, body: new Blob(["tea"]), ...asItIs });
  const batch = await client.POST("/v1/batch", { body: [{ op: "get", bucket: "carts", key: "bob" }] });
  check(batch.response.status === 200, "batch");
  // The bucket is not strong and has no stream, so both are refused.
  const transaction = await client.POST("/v1/transactions", { body: [{ op: "check", bucket: "carts", key: "bob", ifMatch: "*" }] });
  check(transaction.error?.status === 400, "transaction");
  const changes = await client.GET("/v1/changes/{bucket}", { params: { path: { bucket: "carts" }, query: { after: "now", wait: 0 } } });
  const position: string | undefined = changes.data?.next;
  check(position === undefined && changes.error?.status === 404, "changes");
  const explained = await client.GET("/v1/explain/{bucket}/{key}", { params: { path } });
  check(explained.data?.replicas[0]?.node !== undefined, "explained");

  const keysOfCarts = await client.GET("/v1/kv/{bucket}", { params: { path: { bucket: "carts" }, query: { prefix: "a", values: true } } });
  const buckets = await client.GET("/v1/buckets");
  const listed: string | undefined = keysOfCarts.data?.keys?.[0]?.key ?? buckets.data?.buckets[0]?.bucket;
  check(listed !== undefined, "listed");

  const begun = await client.DELETE("/v1/kv/{bucket}", { params: { path: { bucket: "carts" }, query: { prefix: "none" } } });
  const running = { params: { path: { bucket: "carts", id: begun.data?.link.split("/").pop() ?? "" } } };
  const progress = await client.GET("/v1/deletes/{bucket}/{id}", running);
  check(progress.data?.deleted === 0, "deletes");
  await client.DELETE("/v1/deletes/{bucket}/{id}", running);
  await client.GET("/v1/deletes/{bucket}", { params: { path: { bucket: "carts" } } });

  // A part of a bucket's properties is enough, and what was read can be sent back.
  const bucket = { params: { path: { bucket: "sessions" } } };
  const set = await client.PUT("/v1/buckets/{bucket}", { ...bucket, body: { ttlSeconds: 1800 } });
  const read = await client.GET("/v1/buckets/{bucket}", bucket);
  check(read.data?.ttlSeconds === 1800 && set.data?.conflictPolicy === "siblings", "bucket");
  if (read.data) await client.PUT("/v1/buckets/{bucket}", { ...bucket, body: read.data });

  // Records work like keys, and the path that ends with a slash names all records of a key.
  const ann = { bucket: "orders", key: "ann" };
  const order = { path: { ...ann, sort: "2026-01-31" } };
  await client.PUT("/v1/buckets/{bucket}", { params: { path: { bucket: "orders" } }, body: { records: true } });
  await client.PUT("/v1/kv/{bucket}/{key}/{sort}", { params: order, body: new Blob(["tea"]), ...asItIs });
  const ordered = await client.GET("/v1/kv/{bucket}/{key}/{sort}", { params: order, parseAs: "text" });
  await client.HEAD("/v1/kv/{bucket}/{key}/{sort}", { params: order });
  await client.PATCH("/v1/kv/{bucket}/{key}/{sort}", { params: { ...order, header: { "Gramme-Ttl": "600" } } });
  const placed = await client.GET("/v1/explain/{bucket}/{key}/{sort}", { params: order });
  check(ordered.data === "tea" && placed.data?.sort === "2026-01-31", "record");
  const orders = await client.GET("/v1/kv/{bucket}/{key}/", { params: { path: ann, query: { from: "2026", reverse: true } } });
  check(orders.data?.keys?.[0]?.sort === "2026-01-31", "records");
  await client.DELETE("/v1/kv/{bucket}/{key}/{sort}", { params: order });
  const thinned = await client.DELETE("/v1/kv/{bucket}/{key}/", { params: { path: ann, query: { to: "2020" } } });
  check(thinned.data?.key === "ann", "delete of records");

  const members = await client.GET("/v1/cluster/members");
  const ids: string[] = members.data?.members.map((member) => member.id) ?? [];
  const status = await client.GET("/v1/cluster/status");
  const moved: number | undefined = status.data?.change?.members[0]?.received;
  const top = await client.GET("/v1/cluster/top");
  check(top.data?.hotKeys.length === 0, "top");
  const diagnosis = await client.GET("/v1/cluster/doctor");
  const bundle = await client.GET("/v1/cluster/doctor/bundle");
  check(diagnosis.data?.seenBy === "n1" && bundle.data?.top.keysHidden === true, "doctor");
  await client.GET("/v1/cluster/doctor/probes");
  const ring = await client.GET("/v1/cluster/ring");
  const owners: string[] | undefined = ring.data?.owners[0];
  await client.GET("/v1/ring");
  await client.GET("/v1/ring/node");
  await client.GET("/v1/whoami");
  await client.GET("/v1/cluster/history");
  await client.GET("/v1/cluster/upkeep");
  await client.GET("/v1/cluster/settings");
  const load = await client.GET("/v1/cluster/load");
  const requests: number | undefined = load.data?.nodes[0]?.report?.allRequests;
  check(requests === 10, "load");
  const repairs = await client.GET("/v1/cluster/repair");
  await client.POST("/v1/cluster/repair", { params: { query: { bucket: "carts" } } });
  const scrub = await client.GET("/v1/cluster/scrub");
  await client.POST("/v1/cluster/scrub");
  await client.DELETE("/v1/cluster/scrub");
  await client.POST("/v1/cluster/erasure");
  const erasure = await client.GET("/v1/cluster/erasure");
  check(erasure.data?.summary?.includes("erased") === true, "erasure");
  const losses = await client.GET("/v1/cluster/losses");
  const accepted = await client.DELETE("/v1/cluster/losses");
  check(losses.data?.partitions.length === 0 && accepted.data?.partitions.length === 0, "losses");
  check(owners?.length === 3 && repairs.data?.collection.keys === 0 && scrub.data?.left === 0 && !moved, "cluster");

  const plan = await client.GET("/v1/cluster/plan");
  await client.POST("/v1/cluster/join", { body: { seeds: ["127.0.0.1:7800"] } });
  await client.POST("/v1/cluster/leave", { body: {} });
  await client.POST("/v1/cluster/replace", { body: { old: "n1", new: "n2" } });
  await client.POST("/v1/cluster/remove", { body: { node: "n1", force: true } });
  await client.POST("/v1/cluster/evict", { body: { node: "n1" } });
  await client.POST("/v1/cluster/weight", { body: { node: "n1", weight: 200 } });
  await client.POST("/v1/cluster/zone", { body: { node: "n2", zone: "west" } });
  await client.POST("/v1/cluster/replicas", { body: { replicas: 2 } });
  await client.POST("/v1/cluster/commit", { body: { plan: plan.data?.plan ?? "none" } });
  await client.POST("/v1/cluster/cancel", { body: {} });
  await client.POST("/v1/cluster/hold-version", { body: {} });
  await client.POST("/v1/cluster/raise-version", { body: {} });

  const backup = await client.GET("/v1/backup");
  const partition = backup.data?.owns[0] ?? 0;
  const page = await client.GET("/v1/backup/{partition}", { params: { path: { partition } }, parseAs: "blob" });
  await client.GET("/v1/backup/catalogue", { parseAs: "blob" });
  await client.GET("/v1/backup/pages", { params: { query: { page: [`${partition}/root`] } }, parseAs: "blob" });
  const stamp = page.response.headers.get("Gramme-Stamp") ?? "any";
  const restored = await client.POST("/v1/restore", { params: { query: { stamp } }, body: page.data, ...asItIs });
  check(restored.data?.records !== undefined, "restored");
  const snapshot = await client.POST("/v1/backups/snapshots/{id}", { params: { path: { id: "5d1f0c2a9b3e4f60" }, query: { step: "end" } } });
  check(snapshot.data?.obstacle !== undefined, "snapshot");
  const reported = await client.POST("/v1/backups/reports", { params: { query: { overdueAfter: 93600 } } });
  check(reported.data?.overdueAfterSeconds === 93600, "reported");
  const savedKeys = await client.POST("/v1/backups/keys", { parseAs: "blob" });
  const restoredKeys = await client.PUT("/v1/backups/keys", { body: savedKeys.data!, ...asItIs });
  check(restoredKeys.response.status === 409, "a cluster without keys restores none");
  const grant = { name: "shop", rights: ["read" as const], buckets: ["carts"] };
  const added = await client.POST("/v1/keys", { body: grant });
  const shop = { params: { path: { name: "shop" } } };
  const rotated = await client.POST("/v1/keys/{name}/rotate", { ...shop, body: { keepSeconds: 60 } });
  await client.PATCH("/v1/keys/{name}", { ...shop, body: { grant: [{ rights: ["write"], buckets: ["stats"] }] } });
  const keys = await client.GET("/v1/keys");
  await client.DELETE("/v1/keys/{name}", shop);
  const secrets: (string | undefined)[] = [added.data?.secret, rotated.data?.secret];
  const audit = await client.GET("/v1/audit");
  check(audit.data?.entries[0]?.what === "DELETE /v1/keys/shop", "audit");
  // The first key comes from a node's disk, so a cluster without keys refuses another one.
  check(added.error !== undefined && !secrets[0] && keys.data?.keys.length === 0, "access keys");
  await client.GET("/v1/echo", { params: { query: { bytes: 3 } }, parseAs: "blob" });

  const reserved = await client.DELETE("/v1/buckets/{bucket}", { params: { path: { bucket: "gramme-deletes" } } });
  check(reserved.error?.detail !== undefined, "drop");

  // A problem says what to do.
  const wrong = await client.PUT("/v1/buckets/{bucket}", { ...bucket, body: { r: 99 } });
  const hint: string | undefined = wrong.error?.hint;
  check(put.response.status === 204 && hint !== undefined, "problem");
  return `${text} ${ids.join(",")}`;
}

function check(holds: boolean, what: string): void {
  if (!holds) throw new Error(`${what}: not as the document says`);
}
