openapi: 3.1.0
info:
  title: Gramme
  version: "1"
  license: {name: Apache-2.0}
  description: |
    Gramme is an always-writable, replicated key-value store based on Amazon's Dynamo. Any node can serve any request.

    **Context.** A read returns a `Gramme-Context`. Send it unchanged with your next write of the same key: the write then replaces exactly the values
    that the read returned. A write without a context replaces nothing, so in a bucket that keeps siblings the key then has two values.

    **Siblings.** The store keeps all concurrent writes of a key. A read then returns `300` with every sibling, and one context that covers them all.
    Merge the siblings, and write the result with that context. Some clients treat every status other than 200 as an error. They can read with
    `resolve=latest`, or the bucket can make that its default: the response is then `200` with the latest value, `Gramme-Siblings` says how many
    siblings there are, and the context covers them all.

    **Values** are bytes. A read returns them as they were written, with the `Content-Type`, the `Content-Encoding` and the `Gramme-Meta-*` headers of
    the write. A node neither compresses nor decompresses values, whatever `Accept-Encoding` says. You can send any number of `Gramme-Meta-*` headers,
    with up to 4 KiB of names and values together.

    **Sessions.** Set the bucket's `ttlSeconds`, and every value in it expires, even if a writer forgets `Gramme-Ttl`. `PATCH` renews only the expiry
    of a value.

    **Keys.** A key is one path segment of any bytes, percent-encoded: write a slash as `%2F`, a percent sign as `%25`, and any other byte as `%XX`. A
    plus sign stands for itself. Write the keys `.` and `..` as `%2E` and `%2E%2E`.

    **Records.** In a bucket with the property `records`, a key can have sorted records under it: `/v1/kv/{bucket}/{key}/{sort}`. A record works like
    a key. The records of one key have the same owners, and `/v1/kv/{bucket}/{key}/` lists them in the byte order of their sort keys, so pad whole
    numbers with zeros to 20 digits, and write times in UTC with milliseconds: `2026-01-31T12:00:00.000Z`.

    **Errors** are `application/problem+json` (RFC 9457) with a `hint` that says what to do. A write that did not succeed has an `outcome`: `failed`
    means that nothing was written, and `indeterminate` that the write may appear later. Repeat it with the `Idempotency-Key` of the response; it will
    not be applied twice.

    **Conditions** (`If-Match`, `If-None-Match`) on writes are atomic in a bucket whose `consistency` is `strong`. There, an outdated `Gramme-Context`
    also fails the write, and each request needs a majority of the key's owners. In other buckets, only writes with `If-Match` or `If-None-Match: *` need
    that majority. Of two such writes that contradict each other, at most one succeeds, but they may miss a concurrent write without a condition. `If-Unmodified-Since` is refused,
    because a date can't distinguish writes within one second.

    **Access keys.** Once a cluster has access keys, every request except the health probes needs one. Send its secret as `Authorization: Bearer
    SECRET`, or present the client certificate for which the key was created. A request without a valid key gets `401`, and one that the key does not
    permit gets `403`. A key that has reached its rate limit gets `429` with `Retry-After`. Without access keys, a node answers `403` to other
    machines and under unknown host names, unless it was started with `--open`.
security:
  - {}
  - bearer: []
  - basic: []
  - certificate: []
servers:
  - url: /
tags:
  - {name: keys, description: Read and write the values of keys}
  - {name: records, description: "Read, write and list the sorted records under a key"}
  - {name: buckets, description: Configure buckets}
  - {name: backup, description: Back up and restore the data of a node}
  - {name: cluster, description: Monitor the cluster and change its ring}
  - {name: access, description: Manage access keys and read the audit log}
paths:
  /v1/kv/{bucket}/{key}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - {$ref: "#/components/parameters/key"}
      - {$ref: "#/components/parameters/timeout"}
      - {$ref: "#/components/parameters/quorum"}
      - {$ref: "#/components/parameters/r"}
      - {$ref: "#/components/parameters/w"}
    get:
      tags: [keys]
      operationId: get
      summary: Read a key
      description: |
        Returns the value as it was written, or all siblings. `Accept` matters only for siblings. If a key was deleted and written at the same time,
        the response shows only the value; its context covers the delete too. With `tombstones` the response shows the delete as a sibling.
      parameters: &read-parameters
        - {$ref: "#/components/parameters/resolve"}
        - {name: tombstones, in: query, schema: {type: boolean, default: false}, description: "Whether the response shows deletes among the siblings."}
        - {name: conflicts, in: query, schema: {type: boolean, default: false}, description: "Whether the response shows a document together with its conflicts (values that lost to a concurrent write), such as {\"value\":{\"name\":\"Ann\"},\"conflicts\":{\"/name\":[\"Eve\"]}}. Only in buckets with the conflictPolicy merge."}
        - {name: If-None-Match, in: header, schema: {type: string}, description: "The node returns 304 if the key still has this ETag.", example: '"1f3a9c-2b"'}
        - {name: If-Match, in: header, schema: {type: string}, description: "The node returns 412 if the key has another ETag."}
      responses:
        "200":
          description: "The value, with the `Gramme-Meta-*` headers of its write."
          headers: &read-headers
            Gramme-Unconfirmed: {$ref: "#/components/headers/unconfirmed"}
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {$ref: "#/components/headers/etag"}
            Last-Modified: {$ref: "#/components/headers/modified"}
            Content-Encoding: {description: "The content coding of the write, if it had one.", schema: {type: string}, example: gzip}
            Gramme-Expires: {$ref: "#/components/headers/expires"}
            Gramme-Siblings: {description: "The number of siblings, if the response shows only the latest of several.", schema: {type: integer}}
            Cache-Control: {$ref: "#/components/headers/cache"}
            Vary: {$ref: "#/components/headers/vary"}
          content:
            "*/*": {schema: {$ref: "#/components/schemas/Value"}}
        "300":
          description: The key has siblings. The response is JSON, or multipart/mixed if `Accept` names it.
          headers: &siblings-headers
            Gramme-Unconfirmed: {$ref: "#/components/headers/unconfirmed"}
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {$ref: "#/components/headers/etag"}
            Last-Modified: {$ref: "#/components/headers/modified"}
            Gramme-Siblings: {$ref: "#/components/headers/siblings"}
            Cache-Control: {$ref: "#/components/headers/cache"}
            Vary: {$ref: "#/components/headers/vary"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Siblings"}
              example:
                bucket: carts
                key: alice
                keyBase64: YWxpY2U=
                context: AREB9hY
                siblings:
                  - {dot: "1f3a9c:43", time: "2026-11-21T13:00:00Z", deleted: false, contentType: text/plain, metadata: {}, value: dGVh, text: tea}
                  - {dot: "77b010:9", time: "2026-11-21T13:00:01Z", deleted: false, contentType: text/plain, metadata: {}, value: bWlsaw==, text: milk}
            multipart/mixed: {schema: {$ref: "#/components/schemas/Value"}}
        "304": &not-modified
          description: "The key still has the ETag from If-None-Match."
          headers:
            Gramme-Unconfirmed: {$ref: "#/components/headers/unconfirmed"}
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {$ref: "#/components/headers/etag"}
            Cache-Control: {$ref: "#/components/headers/cache"}
            Vary: {$ref: "#/components/headers/vary"}
            Gramme-Expires: {$ref: "#/components/headers/expires"}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/notFound"}
        "412": {$ref: "#/components/responses/condition"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
    head:
      tags: [keys]
      operationId: head
      summary: Read a key's headers
      description: Returns the headers of GET without the body.
      parameters: *read-parameters
      responses:
        "200": {description: The key has a value., headers: *read-headers}
        "300": {description: The key has siblings., headers: *siblings-headers}
        "304": *not-modified
        "400": {description: "The same error as for GET, without a body."}
        "404":
          description: "The same error as for GET, without a body."
          headers:
            Gramme-Context: &of-missing-key {description: "Send it with the next write of this key. A key that was never written has none while nodes of 0.9 can be members.", schema: {type: string}}
            Gramme-Unconfirmed: {$ref: "#/components/headers/unconfirmed"}
        "412": {description: "The same error as for GET, without a body."}
        "414": {description: "The same error as for GET, without a body."}
        "500": {description: "The same error as for GET, without a body."}
        "503": {description: "The same error as for GET, without a body."}
        "504": {description: "The same error as for GET, without a body."}
    put:
      tags: [keys]
      operationId: put
      summary: Write a key
      description: |
        Writes a value. It replaces the values that `Gramme-Context` covers, and no others. In a bucket with the `conflictPolicy` `merge`, the value
        is a JSON document. It replaces what the client has read; without a context, the current document. Concurrent changes by others are kept.
      parameters: &write-headers
        - {$ref: "#/components/parameters/context"}
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {$ref: "#/components/parameters/attempt"}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ttl"}
        - &encoding {name: Content-Encoding, in: header, schema: {type: string}, description: "The content coding of the value. The store keeps it and returns it with the value.", example: gzip}
      requestBody: &value
        description: The value, up to 1 MiB by default. The store also keeps the Content-Type and the `Gramme-Meta-*` headers.
        content:
          "*/*": {schema: {$ref: "#/components/schemas/Value"}}
      responses:
        "204":
          description: The value is durable on W replicas.
          headers:
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {description: "The ETag of the new version. Absent if the key now has siblings.", schema: {type: string}}
            Gramme-Siblings: &if-several {description: "The number of siblings, if the key has several.", schema: {type: integer}}
            Gramme-Expires: {$ref: "#/components/headers/expires"}
        "400": {$ref: "#/components/responses/bad"}
        "408": {$ref: "#/components/responses/slow"}
        "409": {$ref: "#/components/responses/tooManySiblings"}
        "410": {$ref: "#/components/responses/lateAttempt"}
        "412": {$ref: "#/components/responses/condition"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "415": {$ref: "#/components/responses/bad"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
    patch:
      tags: [keys]
      operationId: patch
      summary: Change parts of a document, or renew a value's expiry
      description: |
        **With a body**, the request changes parts of a JSON document, and creates it if there is none. The bucket's `conflictPolicy` must be `merge`
        or `strong`. All operations take effect together. The expiry is unchanged; `Gramme-Ttl` applies only if the request creates the document.
        Unless the bucket is strong, the response has no `Gramme-Context`, because the client has not seen the document. With `Prefer:
        return=representation` it shows the new document.

        **Without a body**, the request renews the expiry of a value, in any bucket. From now on the value lives for `Gramme-Ttl` seconds, or for the
        bucket's `ttlSeconds`. Nothing else changes: except for documents, the value keeps its ETag and its context. A renewal never makes a value
        expire earlier, and has no effect on a value that never expires. It does not bring back deleted or expired values (404), and does not affect
        concurrent writes. You can repeat it safely.
      parameters: &patch-parameters
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {$ref: "#/components/parameters/attempt"}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ttl"}
        - {name: Prefer, in: header, schema: {type: string}, description: "With return=representation, the response shows the new document (RFC 7240).", example: return=representation}
      requestBody: &change
        description: The change of a document, or nothing.
        required: false
        content:
          application/json: {schema: {$ref: "#/components/schemas/DocumentChange"}}
          application/merge-patch+json: {schema: {description: "A JSON merge patch (RFC 7396).", type: object, additionalProperties: true}}
      responses:
        "200":
          description: The new document, if the client requested it. The change is durable on W replicas.
          headers:
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {$ref: "#/components/headers/etag"}
            Gramme-Expires: {$ref: "#/components/headers/expires"}
            Preference-Applied: {description: "The preference that was applied.", schema: {type: string}, example: return=representation}
            Gramme-Unconfirmed: {$ref: "#/components/headers/unconfirmed"}
          content:
            application/json: {schema: {description: "The document."}}
        "204":
          description: The change, or the new expiry, is durable on W replicas.
          headers:
            Gramme-Context: {description: "The key's causal context. Only after a renewal, or in a strong bucket.", schema: {type: string}}
            ETag: {description: "The ETag of the value. Only after a renewal, or in a strong bucket.", schema: {type: string}}
            Gramme-Siblings: *if-several
            Gramme-Expires: {$ref: "#/components/headers/expires"}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/notFound"}
        "408": {$ref: "#/components/responses/slow"}
        "409": {$ref: "#/components/responses/changeRefused"}
        "410": {$ref: "#/components/responses/lateAttempt"}
        "412": {$ref: "#/components/responses/condition"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "415": {$ref: "#/components/responses/bad"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
    delete:
      tags: [keys]
      operationId: delete
      summary: Delete a key
      description: |
        Deletes the values that `Gramme-Context` covers. Without a context, the node reads the key first and deletes what it finds. Concurrently
        written values are kept.
      parameters: &delete-parameters
        - {$ref: "#/components/parameters/context"}
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {$ref: "#/components/parameters/attempt"}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
      responses:
        "204":
          description: The delete is durable on W replicas, or the key had no value.
          headers:
            Gramme-Context: {description: "The key's causal context. Send it unchanged with the next write of this key. Absent if there was nothing to delete.", schema: {type: string}}
            ETag: {description: "The ETag of the delete. Absent if there was nothing to delete.", schema: {type: string}}
            Gramme-Siblings: *if-several
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/tooManySiblings"}
        "410": {$ref: "#/components/responses/lateAttempt"}
        "412": {$ref: "#/components/responses/condition"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
  /v1/kv/{bucket}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [keys]
      operationId: list
      summary: List the keys of a bucket
      description: |
        Returns one page of the keys that have a value. Follow `next` until a response has none. The link is self-contained and works on any node. A
        page can be short, or even empty, and still have a `next`. The keys come partition by partition, in byte order within each partition. The
        records of a key follow the key itself. With `quorum=strict` no acknowledged write is missing.

        With `index` and `equals`, the page lists the keys whose indexed field has the given value, in index order. `from`, `to` and `prefix` then
        apply to the index's second field. Indexes are updated asynchronously, and a query returns 503 until the index is built.
      parameters:
        - {$ref: "#/components/parameters/r"}
        - {$ref: "#/components/parameters/timeout"}
        - {$ref: "#/components/parameters/quorum"}
        - {name: prefix, in: query, schema: {type: string}, description: "Lists only keys that begin with these bytes, percent-encoded."}
        - {name: from, in: query, schema: {type: string}, description: "Lists only this key, percent-encoded, and those that follow it in byte order."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}, description: "The maximum number of keys on a page."}
        - {name: values, in: query, schema: {oneOf: [{type: boolean}, {type: string, enum: [json]}], default: false}, description: "Whether to return the values too. A page then ends after about 1 MiB. With `json`, a single JSON value is in the field `json`, and only other values are in `siblings`."}
        - {name: parts, in: query, schema: {type: integer, minimum: 1, maximum: 1024}, description: "For parallel scans: returns up to this many links instead of keys. Together, their listings cover the bucket exactly once."}
        - {name: index, in: query, schema: {type: string}, description: "The name of an index of the bucket."}
        - {name: equals, in: query, schema: {type: string}, description: "The string or number that the first field of the index must equal. In an index over an array, one of the elements."}
        - {name: to, in: query, schema: {type: string}, description: "With an index: the exclusive upper bound of its second field."}
        - {name: through, in: query, schema: {type: string}, description: "An inclusive upper bound, in place of `to`."}
        - {name: reverse, in: query, schema: {type: boolean, default: false}, description: "With an index: whether to list in descending order."}
        - {name: after, in: query, schema: {type: string}, description: "With an index: a signed position, from the link of an earlier response to the same query."}
        - {name: cursor, in: query, schema: {type: string}, description: "A position, from the links of an earlier response. It is signed, and encodes all other parameters. If a range is given too, the cursor must lie within it."}
      responses:
        "200":
          # As a second media type, application/x-ndjson would make generated clients take each answer for a union.
          description: A page of keys, or links to the parts of the listing. If `Accept` names application/x-ndjson, a page has one ListedKey on each line.
          headers:
            Link: {description: 'The next page, with rel="next". Absent on the last page.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/KeyList"}
              example: {bucket: photos, keys: [{key: cat}, {key: dog}], next: "/v1/kv/photos?cursor=AQAA6AcA"}
        "400": {$ref: "#/components/responses/bad"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
    post:
      tags: [keys]
      operationId: post
      summary: Write under a new key
      description: The node creates a new key for the value. It derives the key from the `Idempotency-Key`, if there is one, so that a repeated request does not create a second key.
      parameters:
        - {$ref: "#/components/parameters/timeout"}
        - {$ref: "#/components/parameters/quorum"}
        - {$ref: "#/components/parameters/w"}
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {$ref: "#/components/parameters/ttl"}
        - *encoding
      requestBody: *value
      responses:
        "201":
          description: The value is durable on W replicas.
          headers:
            Location: {description: "The path of the new key.", schema: {type: string}, example: "/v1/kv/photos/Zk3v2o9d1uE8q7Y5rT0wXA"}
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {$ref: "#/components/headers/etag"}
            Gramme-Expires: {$ref: "#/components/headers/expires"}
        "400": {$ref: "#/components/responses/bad"}
        "408": {$ref: "#/components/responses/slow"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "415": {$ref: "#/components/responses/bad"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
    delete:
      tags: [keys]
      operationId: deleteMany
      summary: Delete many keys in the background
      description: |
        Starts deleting all keys that begin with `prefix`, with their records, or the whole bucket with `all=true`. Exactly one of the two is
        required. Values written after this response are kept. The response links to the progress, and the link works on every node.
      parameters:
        - {name: prefix, in: query, schema: {type: string, minLength: 1}, description: "Deletes the keys that begin with these bytes, percent-encoded."}
        - {name: all, in: query, schema: {type: boolean, enum: [true]}, description: "Deletes all keys of the bucket."}
        - {$ref: "#/components/parameters/idempotencyKey"}
      responses: &begun-responses
        "202":
          description: The delete has started, or had already started under the same `Idempotency-Key`.
          headers:
            Location: {description: "The path that shows the progress.", schema: {type: string}, example: "/v1/deletes/photos/Zk3v2o9d1uE8q7Y5rT0wXA"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeleteStatus"}
        "400": {$ref: "#/components/responses/bad"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
  /v1/kv/{bucket}/{key}/{sort}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - {$ref: "#/components/parameters/key"}
      - {$ref: "#/components/parameters/sort"}
      - {$ref: "#/components/parameters/timeout"}
      - {$ref: "#/components/parameters/quorum"}
      - {$ref: "#/components/parameters/r"}
      - {$ref: "#/components/parameters/w"}
    get:
      tags: [records]
      operationId: getRecord
      summary: Read a record
      description: Works like reading a key. Each record has its own siblings and its own context. A bucket without the property `records` returns 400.
      parameters: *read-parameters
      responses:
        "200":
          description: "The value, with the `Gramme-Meta-*` headers of its write."
          headers: *read-headers
          content:
            "*/*": {schema: {$ref: "#/components/schemas/Value"}}
        "300":
          description: The record has siblings. The response is JSON, or multipart/mixed if `Accept` names it.
          headers: *siblings-headers
          content:
            application/json: {schema: {$ref: "#/components/schemas/Siblings"}}
            multipart/mixed: {schema: {$ref: "#/components/schemas/Value"}}
        "304": *not-modified
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/notFound"}
        "412": {$ref: "#/components/responses/condition"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
    head:
      tags: [records]
      operationId: headRecord
      summary: Read a record's headers
      description: Returns the headers of GET without the body.
      parameters: *read-parameters
      responses:
        "200": {description: The record has a value., headers: *read-headers}
        "300": {description: The record has siblings., headers: *siblings-headers}
        "304": *not-modified
        "400": {description: "The same error as for GET, without a body."}
        "404":
          description: "The same error as for GET, without a body."
          headers:
            Gramme-Context: *of-missing-key
            Gramme-Unconfirmed: {$ref: "#/components/headers/unconfirmed"}
        "412": {description: "The same error as for GET, without a body."}
        "414": {description: "The same error as for GET, without a body."}
        "500": {description: "The same error as for GET, without a body."}
        "503": {description: "The same error as for GET, without a body."}
        "504": {description: "The same error as for GET, without a body."}
    put:
      tags: [records]
      operationId: putRecord
      summary: Write a record
      description: Works like writing a key. The key itself needs no value.
      parameters: *write-headers
      requestBody: *value
      responses:
        "204":
          description: The value is durable on W replicas.
          headers:
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {description: "The ETag of the new version. Absent if the key now has siblings.", schema: {type: string}}
            Gramme-Siblings: *if-several
            Gramme-Expires: {$ref: "#/components/headers/expires"}
        "400": {$ref: "#/components/responses/bad"}
        "408": {$ref: "#/components/responses/slow"}
        "409": {$ref: "#/components/responses/tooManySiblings"}
        "412": {$ref: "#/components/responses/condition"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "415": {$ref: "#/components/responses/bad"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
    patch:
      tags: [records]
      operationId: patchRecord
      summary: Change parts of a record's document, or renew its expiry
      description: Works like patching a key.
      parameters: *patch-parameters
      requestBody: *change
      responses:
        "200":
          description: The new document, if the client requested it. The change is durable on W replicas.
          headers:
            Gramme-Context: {$ref: "#/components/headers/context"}
            ETag: {$ref: "#/components/headers/etag"}
            Gramme-Expires: {$ref: "#/components/headers/expires"}
            Preference-Applied: {description: "The preference that was applied.", schema: {type: string}, example: return=representation}
            Gramme-Unconfirmed: {$ref: "#/components/headers/unconfirmed"}
          content:
            application/json: {schema: {description: "The document."}}
        "204":
          description: The change, or the new expiry, is durable on W replicas.
          headers:
            Gramme-Context: {description: "The key's causal context. Only after a renewal, or in a strong bucket.", schema: {type: string}}
            ETag: {description: "The ETag of the value. Only after a renewal, or in a strong bucket.", schema: {type: string}}
            Gramme-Siblings: *if-several
            Gramme-Expires: {$ref: "#/components/headers/expires"}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/notFound"}
        "408": {$ref: "#/components/responses/slow"}
        "409": {$ref: "#/components/responses/changeRefused"}
        "412": {$ref: "#/components/responses/condition"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "415": {$ref: "#/components/responses/bad"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
    delete:
      tags: [records]
      operationId: deleteRecord
      summary: Delete a record
      description: Works like deleting a key.
      parameters: *delete-parameters
      responses:
        "204":
          description: The delete is durable on W replicas, or the record had no value.
          headers:
            Gramme-Context: {description: "The key's causal context. Send it unchanged with the next write of this key. Absent if there was nothing to delete.", schema: {type: string}}
            ETag: {description: "The ETag of the delete. Absent if there was nothing to delete.", schema: {type: string}}
            Gramme-Siblings: *if-several
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/tooManySiblings"}
        "412": {$ref: "#/components/responses/condition"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "422": {$ref: "#/components/responses/keyReused"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
  /v1/kv/{bucket}/{key}/:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - {$ref: "#/components/parameters/key"}
    get:
      tags: [records]
      operationId: listRecords
      summary: List the records of a key
      description: |
        Returns one page of the records that have a value, in the byte order of their sort keys. Follow `next`, on any node, until a response has
        none. A page can be short, or even empty, and still have a `next`. Each record is as fresh as a single read with the same quorum, but a page
        is not a snapshot. With `quorum=strict` it misses no write that was acknowledged before it began.
      parameters:
        - {$ref: "#/components/parameters/r"}
        - {$ref: "#/components/parameters/timeout"}
        - {$ref: "#/components/parameters/quorum"}
        - {name: from, in: query, schema: {type: string}, description: "The lowest sort key to list, percent-encoded. It is the lower bound also with reverse."}
        - {name: to, in: query, schema: {type: string}, description: "Lists only sort keys before this one, percent-encoded."}
        - {name: through, in: query, schema: {type: string}, description: "An inclusive upper bound, in place of `to`."}
        - {name: prefix, in: query, schema: {type: string}, description: "Lists only sort keys that begin with these bytes, percent-encoded."}
        - {name: reverse, in: query, schema: {type: boolean, default: false}, description: "Whether to list from the highest sort key to the lowest."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}, description: "The maximum number of records on a page."}
        - {name: values, in: query, schema: {oneOf: [{type: boolean}, {type: string, enum: [json]}], default: false}, description: "Whether to return the values too. A page then ends after about 1 MiB. With `json`, a single JSON value is in the field `json`, and only other values are in `siblings`."}
        - {name: cursor, in: query, schema: {type: string}, description: "A position, from the link of an earlier response. It is signed, and encodes all other parameters. If a range is given too, the cursor must lie within it."}
      responses:
        "200":
          description: A page of records. If `Accept` names application/x-ndjson, it has one ListedKey on each line.
          headers:
            Link: {description: 'The next page, with rel="next". Absent on the last page.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/KeyList"}
              example: {bucket: orders, keys: [{key: ann, sort: "2026-01-31T12:00:00.000Z"}], next: "/v1/kv/orders?cursor=AgAA6AcA"}
        "400": {$ref: "#/components/responses/bad"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
    delete:
      tags: [records]
      operationId: deleteRecords
      summary: Delete many records in the background
      description: |
        Starts deleting the records that match `from`, `to` and `prefix`, or all records of the key with `all=true` alone. At least one of these is
        required. The value of the key itself is kept, as are records written after this response. The progress jumps from 0 to 1.
      parameters:
        - {name: from, in: query, schema: {type: string, minLength: 1}, description: "The lowest sort key to delete, percent-encoded."}
        - {name: to, in: query, schema: {type: string, minLength: 1}, description: "Deletes only sort keys before this one, percent-encoded."}
        - {name: through, in: query, schema: {type: string, minLength: 1}, description: "An inclusive upper bound, in place of `to`."}
        - {name: prefix, in: query, schema: {type: string, minLength: 1}, description: "Deletes only sort keys that begin with these bytes, percent-encoded."}
        - {name: all, in: query, schema: {type: boolean, enum: [true]}, description: "Deletes all records of the key."}
        - {$ref: "#/components/parameters/idempotencyKey"}
      responses: *begun-responses
  /v1/changes/{bucket}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [keys]
      operationId: readChanges
      summary: Read a bucket's change stream
      description: |
        The bucket needs the property `changes`. Send `next` of each response as `after` of the next request, to any node.

        With `Accept: text/event-stream` the response is an endless stream of server-sent events. Each event has one Change as its data and its
        position as its id, and the header `Last-Event-ID` takes the place of `after`. A response that has no change at its start begins with an event
        named `position`.
      parameters:
        - {name: after, in: query, description: "A position, `now`, or `start` for the changes of the last day.", schema: {type: string, default: now}}
        - {name: shard, in: query, description: "Needed with `now` and `start` if the stream has several shards.", schema: {type: integer, minimum: 0, maximum: 63}}
        - {name: wait, in: query, description: Seconds to wait if there is no change yet., schema: {type: integer, minimum: 0, maximum: 60, default: 0}}
        - {name: limit, in: query, description: The maximum number of changes. With 0 only the position is returned., schema: {type: integer, minimum: 0, maximum: 1000, default: 1000}}
        - {name: values, in: query, description: How to show the values; as in a listing., schema: {type: string, enum: ["true", "false", json], default: "true"}}
      responses:
        "200":
          description: The next changes, if any.
          headers:
            Gramme-Shards: {description: The number of shards of the position's stream., schema: {type: integer}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChangeList"}
        "400": {$ref: "#/components/responses/bad"}
        "404":
          description: The bucket has no stream.
          content:
            application/problem+json:
              schema: {$ref: "#/components/schemas/Problem"}
        "410":
          description: The position is too old or lost, or it is behind the last event of a stream that has ended.
          headers:
            Gramme-Stream-Ended: {description: Present if the reader has got all events of an ended stream's shard., schema: {type: boolean}}
          content:
            application/problem+json:
              schema: {$ref: "#/components/schemas/Problem"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
  /v1/deletes/{bucket}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [keys]
      operationId: listDeletes
      summary: List the background deletes of a bucket
      description: Lists the running and the most recently finished deletes, newest first.
      responses:
        "200":
          description: The deletes.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeleteList"}
        "400": {$ref: "#/components/responses/bad"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
  /v1/deletes/{bucket}/{id}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - {name: id, in: path, required: true, schema: {type: string}, description: "The last part of the link."}
    get:
      tags: [keys]
      operationId: getDelete
      summary: Show the progress of a background delete
      description: The cluster remembers the last 32 finished deletes.
      responses:
        "200": &deleteStatus
          description: The progress of the delete.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeleteStatus"}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchDelete"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
    delete:
      tags: [keys]
      operationId: cancelDelete
      summary: Cancel a background delete
      description: Keys that were already deleted are not restored.
      responses:
        "200": *deleteStatus
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchDelete"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "504": {$ref: "#/components/responses/timeout"}
        "507": {$ref: "#/components/responses/full"}
  /v1/batch:
    post:
      tags: [keys]
      operationId: batch
      summary: Run many operations
      description: |
        Runs up to 1,000 gets, puts, patches and deletes. Each gets its own result, in request order, with the status that it would have had as a
        single request. Operations on the same key run in order, and all others concurrently. A batch is neither atomic nor isolated, except that each
        owner stores the accepted writes to one key's records atomically, unless the bucket is strong. These may total 8 MiB. With an
        `Idempotency-Key`, a repeated batch writes nothing twice. The body is a JSON array or one JSON object per line, and the response has the same
        form. It is limited to 16 MiB, or to the size of the largest value in Base64 if that is more.
      parameters:
        - {$ref: "#/components/parameters/r"}
        - {$ref: "#/components/parameters/w"}
        - {$ref: "#/components/parameters/timeout"}
        - {$ref: "#/components/parameters/quorum"}
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {name: values, in: query, schema: {type: string, enum: [json]}, description: "With `json`, a get returns a single JSON value in the field `json` instead of `text`."}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/Operation"}}}
          application/x-ndjson: {schema: {$ref: "#/components/schemas/Operation"}}
      responses:
        "200":
          description: The results. Check the status of each.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/OperationAnswer"}}}
            application/x-ndjson: {schema: {$ref: "#/components/schemas/OperationAnswer"}}
        "400": {$ref: "#/components/responses/bad"}
        "408": {$ref: "#/components/responses/slow"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/transactions:
    post:
      tags: [keys]
      operationId: transact
      summary: Run a transaction
      description: |
        Runs up to 100 operations on different keys of strong buckets atomically. The body and the response have the same format as for a batch. A
        `check` has only conditions. A retry with the same `Idempotency-Key` and the same body gets the same outcome for a day. A transaction can
        write up to 8 MiB of values, and read as much.
      parameters:
        - {$ref: "#/components/parameters/timeout"}
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {name: values, in: query, schema: {type: string, enum: [json]}, description: "With `json`, a JSON value comes in the field `json` instead of `text`."}
        - {name: Prefer, in: header, schema: {type: string, enum: [return=representation]}, description: Patches return the new document.}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: array, minItems: 1, maxItems: 100, items: {$ref: "#/components/schemas/Operation"}}}
          application/x-ndjson: {schema: {$ref: "#/components/schemas/Operation"}}
      responses:
        "200":
          description: The transaction has committed.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/OperationAnswer"}}}
            application/x-ndjson: {schema: {$ref: "#/components/schemas/OperationAnswer"}}
        "400": {$ref: "#/components/responses/bad"}
        "408": {$ref: "#/components/responses/slow"}
        "412":
          description: An operation was refused, and nothing was written. The field `operations` has the reasons.
          content:
            application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
        "413": {$ref: "#/components/responses/tooLarge"}
        "422":
          description: The Idempotency-Key was used for another transaction.
          content:
            application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/explain/{bucket}/{key}:
    get:
      tags: [keys]
      operationId: explain
      summary: Explain a key
      description: Shows the key's place on the ring and what each replica holds of it, without the values.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {$ref: "#/components/parameters/key"}
      responses: &explain-responses
        "200":
          description: The explanation.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Explanation"}
              example:
                bucket: photos
                key: cat
                keyBase64: Y2F0
                token: 4f1d8e0c9b7a65438d2e1f0a9b8c7d6e
                partition: 79
                replicas:
                  - node: n1
                    owner: true
                    liveness: up
                    answer: ok
                    hinted: false
                    context: {1f3a9c: 43}
                    siblings: [{dot: "1f3a9c:43", time: "2026-11-21T13:00:00Z", deleted: false, contentType: image/png, bytes: 1024}]
                  - {node: n2, owner: true, liveness: down, answer: down}
                merged:
                  context: {1f3a9c: 43}
                  siblings: [{dot: "1f3a9c:43", time: "2026-11-21T13:00:00Z", deleted: false, contentType: image/png, bytes: 1024}]
        "400": {$ref: "#/components/responses/bad"}
        "414": {$ref: "#/components/responses/keyTooLong"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/explain/{bucket}/{key}/{sort}:
    get:
      tags: [records]
      operationId: explainRecord
      summary: Explain a record
      description: Shows the record's place on the ring, which is in the partition of its key, and what each replica holds of it.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {$ref: "#/components/parameters/key"}
        - {$ref: "#/components/parameters/sort"}
      responses: *explain-responses
  /v1/buckets:
    get:
      tags: [buckets]
      operationId: listBuckets
      summary: List the buckets
      description: Returns the buckets that have keys, or properties of their own, in order of name. The numbers are estimates.
      parameters:
        - {name: after, in: query, schema: {type: string}, description: "Lists only buckets that follow this one."}
        - {name: prefix, in: query, schema: {type: string}, description: "Lists only buckets whose names begin with this. An access key needs `read` only for those."}
      responses:
        "200":
          description: A page of buckets.
          headers:
            Link: {description: 'The next page, with rel="next". Absent on the last page.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BucketList"}
              example: {buckets: [{bucket: photos, keys: 1200, bytes: 98304000}]}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/buckets/{bucket}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [buckets]
      operationId: getBucket
      summary: Read a bucket's properties
      description: Buckets need not be created. A bucket that was never configured has the defaults.
      responses:
        "200":
          description: The properties.
          content: &bucket
            application/json:
              schema: {$ref: "#/components/schemas/Bucket"}
              example: {bucket: photos, conflictPolicy: siblings, resolve: siblings, n: 3, r: 2, w: 2, ttlSeconds: 0, consistency: eventual, records: false}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
    put:
      tags: [buckets]
      operationId: putBucket
      summary: Set a bucket's properties
      description: Omitted properties keep their values, even if another node changes them concurrently. The change reaches the other nodes shortly afterwards. The bucket of a DynamoDB table accepts no changes. A bucket can become strong only while it is empty and at most one member is down. `records` can be enabled once all members support it, and never disabled (409). `indexes` replaces all indexes of the bucket, and `droppedIndexes` in the response lists those that were dropped.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BucketChange"}
            example: {conflictPolicy: last-write-wins, r: 2, w: 3}
      responses:
        "200": {description: The new properties., content: *bucket}
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/refused"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "415": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
    delete:
      tags: [buckets]
      operationId: dropBucket
      summary: Drop a bucket
      description: Removes the bucket's values, records, indexes, change stream and properties, which can't be undone. From the response on, requests for the bucket fail with 409 `bucket-dropped`. Once all members have removed their copies, `dropping` disappears from its properties, and the name is free for any kind of bucket. At most one member may be down, and the name stays blocked until it is back or removed. Repeating the request during the drop has no effect. The bucket of a DynamoDB table is refused (409).
      responses:
        "202": {description: The drop has begun., content: *bucket}
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/refused"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/status:
    get:
      tags: [cluster]
      operationId: clusterStatus
      summary: Show the status of the cluster and its ring
      description: |
        Shows the ring, the current change with the progress of each member and what it waits for, the staged changes, and the members, as this node
        knows them. `change` is null if the ring is not changing. `standing` describes this node's role in the cluster in a sentence.
      responses:
        "200":
          description: The status.
          content:
            application/json: &status
              schema: {$ref: "#/components/schemas/ClusterStatus"}
              example:
                cluster: gramme
                clusterVersion: {version: "1.0", canGoBack: false, held: false, rising: false, summary: "cluster version 1.0: nodes can't go back to 0.9"}
                seenBy: n1
                standing: n1 is a member of ring 1
                ring: {version: 1, hash: 51e2c80d3f7a9b64, replicas: 3, partitions: 256, members: [n1, n2, n3]}
                change:
                  id: 1@n1
                  to: {version: 2, hash: 0a4b6c1d2e3f4a5b, replicas: 3, partitions: 256, members: [n1, n2, n3, n4]}
                  members:
                    - {id: n4, phase: prepared, gains: 192, received: 40, receivedBytes: 41943040, expectedBytes: 201326592, bytesPerSecond: 8388608, secondsLeft: 19}
                waitingFor: []
                staged: []
                partitionsLacking: 0
                collection: {keys: 12, partitionsHeldUp: 0, heldUpSince: null, waitedFor: []}
                problems: []
                members:
                  - {id: n1, zone: default, weight: 100, bridge: "127.0.0.1:7801", http: "127.0.0.1:8081", liveness: up, standing: serving, writable: true, lastHeardMillis: 0, inRing: true, partitions: 256, partitionsAfter: 192, storedBytes: 268435456, ringVersion: 1, program: 0.4.0, problem: "", hints: 0}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/members:
    get:
      tags: [cluster]
      operationId: members
      summary: List the members, as this node sees them
      responses:
        "200":
          description: All nodes that this one knows, in order of id, including those outside the ring.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Members"}
              example:
                cluster: gramme
                seenBy: n1
                members:
                  - {id: n1, zone: default, weight: 100, bridge: "127.0.0.1:7801", http: "127.0.0.1:8081", liveness: up, standing: serving, writable: true, lastHeardMillis: 0, inRing: true, partitions: 154, partitionsAfter: 154, storedBytes: 1048576, ringVersion: 1, program: 0.4.0, problem: "", hints: 0}
                  - {id: n2, zone: default, weight: 100, bridge: "127.0.0.1:7802", http: "127.0.0.1:8082", liveness: down, standing: leaving-for-restart, writable: true, lastHeardMillis: 8312, inRing: true, partitions: 153, partitionsAfter: 153, storedBytes: 1048576, ringVersion: 1, program: 0.4.0, problem: "", hints: 41}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/ring:
    get:
      tags: [cluster]
      operationId: clientRing
      summary: Show the members' addresses and partitions, for clients that ask owners directly
      description: |
        Any access key may ask. If a request has the header `Gramme-Ring`, with any value, its response has `Gramme-Ring: TAG MILLIS`: the
        `tag` of this ring, and the node's time, or 0 if that is not confirmed.
      responses:
        "200":
          description: The settled ring, as this node sees it.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ClientRing"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/ring/node:
    get:
      tags: [cluster]
      operationId: nodeRun
      summary: Show which process answers at this address
      description: Needs no access key, so that a client can check an address before it sends credentials there.
      responses:
        "200":
          description: The `run` that `/v1/ring` lists for this member.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeRun"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/ring:
    get:
      tags: [cluster]
      operationId: ring
      summary: Show the owners of each partition
      responses:
        "200":
          description: The owners of each partition, the most preferred first. While the ring is changing, `next` is the new ring.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RingOwners"}
              example: {version: 1, hash: 51e2c80d3f7a9b64, replicas: 3, partitions: 2, members: [n1, n2, n3, n4], owners: [[n1, n2, n3], [n2, n3, n4]]}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/doctor:
    get:
      tags: [cluster]
      operationId: doctor
      summary: Diagnose the cluster
      description: |
        The node collects reports from all members for up to two seconds, and says what is wrong and what to do. Findings name a key only for
        clients with the permission `admin`.
      responses:
        "200":
          description: The findings, the worst first.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Diagnosis"}
              example:
                seenBy: n1
                findings:
                  - rule: disk-filling
                    level: warning
                    nodes: [n2]
                    title: The disk of n2 is 92% full
                    advice: 8.0 GiB of 100.0 GiB are free. Enlarge the disk, add a node, or lower this node's weight.
                    explanation:
                      observed: 8.0 GiB of 100.0 GiB are free.
                      cause: ""
                      possibleCauses: []
                      check: ""
                      remedy: Enlarge the disk, add a node, or lower this node's weight.
                links:
                  - {from: n1, roundTripMillis: {n2: 0.21}, troubled: [], unreachable: []}
                  - {from: n2, roundTripMillis: {n1: 0.24}, troubled: [], unreachable: []}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/doctor/probes:
    get:
      tags: [cluster]
      operationId: probes
      summary: Have the members try their links
      description: |
        Each member exchanges a large message with each other one over a new connection, and connects to the URLs that they advertise. That
        stores nothing, and takes up to five seconds. `gramme doctor` turns the results into findings.
      responses:
        "200":
          description: The results of all members that answered.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Probes"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/doctor/bundle:
    get:
      tags: [cluster]
      operationId: supportBundle
      summary: Collect the facts for a bug report
      description: |
        Returns the diagnosis and the traffic without the names of keys, and each member's settings, metrics and recent log.
      responses:
        "200":
          description: The facts of all members that answered.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SupportBundle"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/load:
    get:
      tags: [cluster]
      operationId: load
      summary: Show the current load of each node
      description: |
        The node collects a report from every member. Single-key requests are counted since each node's start, so the difference between two responses
        gives the request rate and latency.
      responses:
        "200":
          description: The load of each node. Those that did not answer within a second have no `report`.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeLoads"}
              example:
                nodes:
                  - node: n1
                    report:
                      atMillis: 1766361600000
                      requests: [{upToMillis: 0.5, count: 9120}, {upToMillis: 1.0, count: 10244}]
                      allRequests: 10301
                      hints: 12
                      hintBytes: 4096
                      repairsLeft: 0
                      partitionsLacking: 0
                      backgroundBytesPerSecond: 134217728
                      backgroundBytes: 50331648
                      repairedKeys: 0
                      freeBytes: 81604378624
                      diskBytes: 107374182400
                  - node: n2
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/history:
    get:
      tags: [cluster]
      operationId: history
      summary: Show the last hour
      description: |
        The measures are `requestsPerSecond`, `errorsPerSecond`, `p50Millis`, `p99Millis`, `p999Millis`, `fsyncMillis`, `diskUsedPercent`,
        `writtenBytesPerSecond`, `hints`, `backgroundBytesPerSecond`, `repairedKeysPerSecond` and `repairsLeft`.
        On Linux, nodes also measure `cpuPercent`, `cpuWaitPercent`, `memoryBytes` and `pausedPercent`.
      responses:
        "200":
          description: Each node's load, and the restarts, ring changes and warnings of the doctor.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ClusterHistory"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/upkeep:
    get:
      tags: [cluster]
      operationId: upkeep
      summary: Show the age of the last backup, and when certificates expire
      description: |
        The node collects reports from all members for up to two seconds.
      responses:
        "200":
          description: The last complete backup, and the certificates in use.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Upkeep"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/settings:
    get:
      tags: [cluster]
      operationId: settings
      summary: Show the settings of each node
      description: |
        Needs the permission `admin`.
      responses:
        "200":
          description: All settings, including the defaults.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ClusterSettings"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/top:
    get:
      tags: [cluster]
      operationId: top
      summary: Show the busiest buckets, the hottest and largest keys, and slow requests
      description: |
        The node adds up the reports of all members. Rates cover the last 20 seconds. The names of keys are left out unless the client has the
        permission `admin` for all buckets. Values never appear.
      responses:
        "200":
          description: The traffic of all members that answered within two seconds.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Top"}
              example:
                readsPerSecond: 120.5
                writesPerSecond: 910.5
                buckets:
                  - {name: {bucket: carts}, readsPerSecond: 120.5, writesPerSecond: 910.5, readBytesPerSecond: 61696.0, writtenBytesPerSecond: 466176.0}
                hotKeys: [{name: {bucket: carts, key: ann, keyBase64: YW5u}, readsPerSecond: 2.5, writesPerSecond: 820.5}]
                largeKeys: [{name: {bucket: carts, key: ann, keyBase64: YW5u}, bytes: 6144}]
                siblings: [{name: {bucket: carts, key: ann, keyBase64: YW5u}, siblings: 12}]
                slowRequests:
                  - atMillis: 1766361600000
                    node: n1
                    operation: put
                    name: {bucket: carts, key: ann, keyBase64: YW5u}
                    status: 204
                    millis: 203.4
                    waits: [{kind: replica, nodes: [n2], millis: 203.1}, {kind: other, nodes: [], millis: 0.3}]
                silentNodes: [n3]
                keysHidden: false
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/repair:
    get:
      tags: [cluster]
      operationId: repair
      summary: Show the results of anti-entropy
      description: |
        Owners repair differences between their copies of a partition in exchanges. The response has the totals of all exchanges that this node
        initiated since it started, and the last exchange of each partition with each other owner. `left` counts the exchanges of a repair that are
        still to come. `collection` is about tombstones: a purge forgets them once no older copy of their keys can return.

        `result` is `equal` or `repaired`. Other results are failures, and the node tries again: `refused` (the ring is changing there), `silent` (no
        answer), `busy` (the other node is still building its Merkle tree), `broken` (a file can't be read), or `full` (a disk is full).
      responses:
        "200":
          description: The statistics.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Repairs"}
              example:
                node: n1
                left: 0
                exchanges: {equal: 254, repaired: 2, refused: 0, silent: 0, busy: 0, broken: 0, full: 0}
                keysCompared: 61
                keysRepairedHere: 2
                keysRepairedThere: 1
                bytes: 61440
                last:
                  - {partition: 0, peer: n2, bucket: null, ended: "2026-11-21T10:00:00Z", millis: 2, result: equal, keysCompared: 0, keysRepairedHere: 0, keysRepairedThere: 0, bytes: 448}
                collection:
                  keys: 12
                  partitionsHeldUp: 0
                  heldUpSince: null
                  waitedFor: []
                  last:
                    - {partition: 0, ended: "2026-11-21T10:00:00Z", committed: true, keys: 12, waitedFor: []}
        "503": {$ref: "#/components/responses/unavailable"}
    post:
      tags: [cluster]
      operationId: repairNow
      summary: Start a repair now
      description: The node compares everything that it owns with every other owner, and both sides repair what differs. `GET` shows the progress.
      parameters:
        - {name: bucket, in: query, description: Repairs only the keys of this bucket., schema: {type: string}}
      responses:
        "202":
          description: The repair has started.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RepairSums"}
              example: {node: n1, left: 384, exchanges: {equal: 0, repaired: 0, refused: 0, silent: 0, busy: 0, broken: 0, full: 0}, keysCompared: 0, keysRepairedHere: 0, keysRepairedThere: 0, bytes: 0}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/erasure:
    get:
      tags: [cluster]
      operationId: erasure
      summary: Show how far deleted data is erased
      description: Everything that was deleted, replaced or had expired before `erasedBefore` is gone from the files of all nodes.
      responses:
        "200":
          description: The watermark, and what holds it back.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ErasureStatus"}
              example:
                summary: everything deleted before 2026-11-20T10:00:00Z is erased
                erasedBefore: "2026-11-20T10:00:00.250Z"
                deadline: "2026-11-27T10:00:00.250Z"
                late: false
                lastRound: "2026-11-21T10:00:00Z"
                nextRound: "2026-11-25T10:00:00.250Z"
                holds:
                  - {cause: tombstones, observed: "deleted or expired keys wait for their purge since 2026-11-20T10:00:00Z", remedy: "", blocking: false, bucket: customers, until: "2026-11-22T09:58:00Z"}
        "503": {$ref: "#/components/responses/unavailable"}
    post:
      tags: [cluster]
      operationId: eraseNow
      summary: Erase deleted data now
      description: All nodes begin a round as soon as they can. It has finished when `GET` shows a `lastRound` that is not before this response's `requested`.
      responses:
        "202":
          description: The round was requested.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ErasureStatus"}
              example: {summary: erasure has no watermark yet, late: false, requested: "2026-11-21T10:00:00Z", holds: []}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/losses:
    get:
      tags: [cluster]
      operationId: losses
      summary: Show this node's lost partitions
      description: A partition is lost if none of its owners has an intact copy. Missing keys, listings and strong keys get 503 there.
      responses:
        "200":
          description: The lost partitions that this node owns.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Losses"}
              example: {partitions: [3, 17]}
        "503": {$ref: "#/components/responses/unavailable"}
    delete:
      tags: [cluster]
      operationId: acceptLosses
      summary: Accept the loss in this node's lost partitions
      description: Keys that are still missing count as never written from now on. The other owners follow within seconds. This can't be undone, so restore what you can first.
      responses:
        "200":
          description: The partitions whose loss was accepted.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Losses"}
              example: {partitions: [3, 17]}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/scrub:
    get:
      tags: [cluster]
      operationId: scrub
      summary: Show what the scrub of this node's disk found
      description: |
        A scrub reads everything on the disk to find damage before a client does. All figures count from the node's start. `left` is the number of
        parts (a partition's file, the hints, the log, the small files) that the last started scrub still has to read, out of `of`. `complete` is the
        time at which a scrub last finished, or `never`. `offset` is the position in the file at which the damage was found, or null if it concerns
        the whole file.
      responses:
        "200":
          description: The statistics and the latest 100 findings.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Scrub"}
              example:
                node: n1
                left: 0
                of: 259
                records: 15371
                bytes: 29150412
                findings: 1
                complete: "2026-11-21T10:00:00Z"
                found:
                  - {file: /var/lib/n1/partitions/0003.mv, offset: 46718, what: "the store can't be read on: a page of 24 entries fails its checksum", at: "2026-11-21T09:59:58Z"}
        "503": {$ref: "#/components/responses/unavailable"}
    post:
      tags: [cluster]
      operationId: scrubNow
      summary: Start a scrub now
      description: The node reads and verifies everything on its disk. It moves damaged files to its quarantine directory and gets their data again from the other owners. `GET` shows the progress.
      responses:
        "202":
          description: The scrub has started.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Scrub"}
              example: {node: n1, left: 259, of: 259, records: 0, bytes: 0, findings: 0, complete: never, found: []}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
    delete:
      tags: [cluster]
      operationId: cancelScrub
      summary: Cancel a started scrub
      description: Ends the scrub that a `POST` has started. The periodic scrub continues.
      responses:
        "200":
          description: The requested scrub is no longer running.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Scrub"}
              example: {node: n1, left: 0, of: 259, records: 15371, bytes: 29150412, findings: 0, complete: never, found: []}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/plan:
    get:
      tags: [cluster]
      operationId: plan
      summary: Show the plan for the staged changes
      description: Nodes that are waiting to join are part of the plan. To execute the plan, commit it by its id, `plan`.
      parameters:
        - {name: owners, in: query, schema: {type: boolean, default: false}, description: "Whether the response names the owners of each partition after the change."}
      responses:
        "200":
          description: The plan.
          content:
            application/json: &plan
              schema: {$ref: "#/components/schemas/Plan"}
              example:
                plan: 5f0c2a9be1d47730
                from: {version: 1, hash: 51e2c80d3f7a9b64, replicas: 3, partitions: 256, members: [n1, n2, n3]}
                to: {version: 2, hash: 0a4b6c1d2e3f4a5b, replicas: 3, partitions: 256, members: [n1, n2, n3, n4]}
                changes: [{node: n4, change: join}]
                excluded: []
                shares:
                  - {id: n1, zone: default, weight: 100, before: 256, after: 192, gains: 0, bytesToReceive: 0}
                  - {id: n4, zone: default, weight: 100, before: 0, after: 192, gains: 192, bytesToReceive: 201326592}
                moves: 192
                leastMoves: 192
                bytesToMove: 201326592
                warnings: []
        "409": &refused {$ref: "#/components/responses/refused"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/join:
    post:
      tags: [cluster]
      operationId: join
      summary: Let this node join a cluster
      description: This node looks for the cluster at the given seeds. When it has found the cluster, it waits to join, and the plan of every member includes it.
      requestBody: {required: true, content: {application/json: {schema: &seeds {$ref: "#/components/schemas/JoinRequest"}, example: {seeds: ["10.0.0.1:7800"]}}}}
      responses:
        "202": {description: The node is looking for the cluster. Its status shows whether it has found it., content: {application/json: {schema: *seeds, example: {seeds: ["10.0.0.1:7800"]}}}}
        "400": {$ref: "#/components/responses/bad"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/leave:
    post:
      tags: [cluster]
      operationId: leave
      summary: Stage the departure of a node
      description: "When the plan is committed, the node hands off its partitions and leaves the ring. Without `node`, this node leaves."
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/LeaveRequest"}, example: {node: n3}}}}
      responses:
        "200": {description: The new plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/replace:
    post:
      tags: [cluster]
      operationId: replace
      summary: Stage the replacement of a dead node
      description: "`old` must be down. `new` takes over exactly its partitions and gets their data from the other owners."
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReplaceRequest"}, example: {old: n3, new: n6}}}}
      responses:
        "200": {description: The new plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/remove:
    post:
      tags: [cluster]
      operationId: remove
      summary: Stage the removal of a dead node
      description: "The node does not hand off its data. Other members take over its partitions and get their data from the remaining owners. `force` must be true."
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RemoveRequest"}, example: {node: n3, force: true}}}}
      responses:
        "200": {description: The new plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/evict:
    post:
      tags: [cluster]
      operationId: evict
      summary: Stage the eviction of an absent member
      description: "Other members take over its partitions, but its data stays valid. If it returns, it hands that off and rejoins. Tombstones are not purged until then, or until it is removed."
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/EvictRequest"}, example: {node: n3}}}}
      responses:
        "200": {description: The new plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/weight:
    post:
      tags: [cluster]
      operationId: weight
      summary: Stage a new weight for a node
      description: "The weight is the node's capacity relative to the other members, from 1 to 1000."
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/WeightRequest"}, example: {node: n1, weight: 200}}}}
      responses:
        "200": {description: The new plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/zone:
    post:
      tags: [cluster]
      operationId: zone
      summary: Stage a new zone for a node
      description: "Replicas move so that each partition is spread over the zones again."
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ZoneRequest"}, example: {node: n1, zone: rome}}}}
      responses:
        "200": {description: The new plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/replicas:
    post:
      tags: [cluster]
      operationId: replicas
      summary: Stage a new number of replicas (N)
      description: "No bucket may have set its r or w above the new N."
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReplicasRequest"}, example: {replicas: 6}}}}
      responses:
        "200": {description: The new plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/commit:
    post:
      tags: [cluster]
      operationId: commit
      summary: Commit a plan
      description: "Starts the changes of the plan. If the cluster has changed since the plan was made, the node refuses it (409): look at the new plan."
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CommitRequest"}, example: {plan: 5f0c2a9be1d47730}}}}
      responses:
        "200": {description: The committed plan., content: {application/json: *plan}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/cancel:
    post:
      tags: [cluster]
      operationId: cancel
      summary: Cancel the staged changes and the current change
      description: "A change that is almost complete can't be cancelled any more (409)."
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/CancelRequest"}, example: {}}}}
      responses:
        "200": {description: The new status., content: {application/json: *status}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/noSuchNode"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/raise-version:
    post:
      tags: [cluster]
      operationId: raiseVersion
      summary: Raise the cluster version now
      description: "All members must be up and run this release (409). Afterwards no node can go back to the previous one."
      requestBody: &versionRequest {content: {application/json: {schema: {$ref: "#/components/schemas/ClusterVersionRequest"}, example: {}}}}
      responses:
        "200": {description: The new status., content: {application/json: *status}}
        "400": {$ref: "#/components/responses/bad"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/cluster/hold-version:
    post:
      tags: [cluster]
      operationId: holdVersion
      summary: Keep the cluster version from rising by itself
      description: "The hold lasts until the version is raised. A version that has been raised can't be held (409)."
      requestBody: *versionRequest
      responses:
        "200": {description: The new status., content: {application/json: *status}}
        "400": {$ref: "#/components/responses/bad"}
        "409": *refused
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/backup:
    get:
      tags: [backup]
      operationId: backup
      summary: Show what this node can back up
      description: |
        `gramme backup` uses this operation. `owns` lists the partitions that the node owns in the settled ring. `hints` is the number of hints that
        it keeps for other nodes. `stamps` has the fence of each partition, if it is not 0: the node restores nothing that is older. `buckets` lists
        the buckets that have properties of their own.
      parameters:
        - {name: roots, in: query, schema: {type: boolean, default: false}, description: "Whether to add `partitionRoots`, which saves a request with `part=root` for each partition."}
      responses:
        "200":
          description: The node, its cluster, and what it owns.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BackupOverview"}
              example: {cluster: gramme, node: n1, hash: MD5, partitions: 4, replicas: 3, ringVersion: 1, format: 1, roots: true, leaves: true, pages: true, hints: 0, stamps: {"3": 2891301443}, restoreStamps: {}, keptKeys: true, filters: true, timeMillis: 1798761600000, keyBytes: 1024, valueBytes: 1048576, owns: [0, 1, 3], buckets: [{bucket: photos, conflictPolicy: siblings, n: 3, r: 2, w: 2, ttlSeconds: 0, resolve: siblings, consistency: eventual, records: false}]}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/backup/{partition}:
    get:
      tags: [backup]
      operationId: backupPage
      summary: Read a page of a partition
      description: The page holds records in the order of their keys, with a CRC32C. If there are more pages, send `Gramme-Next` as `after` to get the next one.
      parameters:
        - {name: partition, in: path, required: true, schema: {type: integer, minimum: 0}, example: 0}
        - {name: part, in: query, schema: {type: string, enum: [states, digests, root, leaves, hints, snapshot], default: states}, description: "`states` are the keys that the node holds as an owner, with their values. `digests` are the same keys with digests only. `root` is an empty page with the header `Gramme-Root`. `leaves` are the 4096 leaves of the same tree, in eight bytes each, with that header, and no page; nothing if the node does not know them at the moment. `hints` are the writes that it keeps for other nodes. `snapshot` is like `states`, but strong keys are as they were when the current snapshot was taken."}
        - {name: leaves, in: query, schema: {type: string}, description: "Only the keys in these leaves of the tree, as numbers and ranges in ascending order, such as `3,17-20`. Without it, all keys."}
        - {name: only, in: query, schema: {type: string}, description: "Narrows `states` or `snapshot`, in place of `leaves`. `records` returns the keys with a sort key, in pages that follow the order of names. `plain` returns the other keys, and perhaps a few records. Up to 200 hexadecimal numbers, with commas between them, return the keys whose tokens begin with these 64 bits."}
        - {name: after, in: query, schema: {type: string}, description: "The `Gramme-Next` of the previous page."}
      responses:
        "200":
          description: The page.
          headers:
            Gramme-Next: {description: "The position of the next page. Absent on the last page.", schema: {type: string}}
            Gramme-Copy: {description: "The state of the node's copy: `intact`, `receiving` while a ring change fills it, or `unchecked` while the disk may have been rolled back. Absent for hints.", schema: {type: string}}
            Gramme-Source: {description: "The ids of the node and of its cluster, with a slash between them.", schema: {type: string}}
            Gramme-Root: {description: "The root of the Merkle tree over the keys and digests, in hexadecimal digits. Owners with the same root hold the same data. Absent if the node does not know it at the moment.", schema: {type: string}}
            Gramme-Stamp: {description: "The page's fence, a number that orders the tombstone purges of a partition: nothing on the page is older. Send it with the page to /v1/restore. If a partition has several pages, use the lowest.", schema: {type: integer}}
            Gramme-Epoch: {description: "The fence of the last purge that this node has carried out in the partition.", schema: {type: integer}}
            Gramme-Dated: {description: "The fence of a backup in which all members take part. Send it instead of `Gramme-Stamp` if it is higher, every member has returned all its data of the partition, hints first, and no page's `Gramme-Epoch` is higher than the `Gramme-Stamp` of another. If a partition has several pages, use the lowest. It is 0 while the ring is changing or while a node is known that is not a member.", schema: {type: integer}}
          content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Value"}}}
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/notOwner"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/backup/pages:
    get:
      tags: [backup]
      operationId: backupPages
      summary: Read several pages at once
      description: |
        `gramme backup` uses this operation to read small pages of many partitions. Each gets its own response, in the order of the parameters, with
        the status, headers and body of `GET /v1/backup/{partition}`. Those at the end are missing if the response gets too large or takes too long:
        ask for them again.
      parameters:
        - {name: page, in: query, required: true, schema: {type: array, minItems: 1, maxItems: 64, items: {type: string}}, description: "A page to read: the `partition`, `part`, `leaves`, `after` and `only` of that operation, with slashes between them. Empty ones at the end can be left out.", example: [0/root, 3/states/17-20]}
      responses:
        "200":
          description: |
            The number of responses; then, for each, the status, the number of headers, their names and values, and the body. Each text and body is
            preceded by its length. All numbers are unsigned LEB128 varints.
          content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Value"}}}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/backup/catalogue:
    get:
      tags: [backup]
      operationId: backupCatalogue
      summary: Read a page of the node's catalogue
      description: "`gramme backup` merges these pages if the members disagree about buckets. They include deleted tables, and the time at which each property was set."
      parameters:
        - {name: after, in: query, schema: {type: string}, description: "The last bucket of the previous page."}
      responses:
        "200":
          description: The next buckets in the order of their names, encoded as between nodes. A page without buckets is the last.
          content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Value"}}}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/backups/snapshots/{id}:
    post:
      tags: [backup]
      operationId: snapshotStep
      summary: Take a step of a snapshot
      description: |
        `gramme backup` sends each step to all members before it sends the next. `hold` lets new transactions that write wait for up to
        three seconds. `watch`, `cut` and `confirm` take the snapshot. `keep` ends the wait and keeps the snapshot for 20 seconds more, and `end`
        discards it.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{16}$"}, description: A random name for this snapshot., example: 5d1f0c2a9b3e4f60}
        - {name: step, in: query, required: true, schema: {type: string, enum: [hold, watch, cut, confirm, keep, end]}, description: The step to take., example: end}
      responses:
        "200": {description: Whether the step has succeeded., content: {application/json: {schema: {$ref: "#/components/schemas/SnapshotState"}, example: {obstacle: "", ringVersion: 2, majority: 2}}}}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/backups/keys:
    post:
      tags: [backup]
      operationId: backUpKeys
      summary: Read the access keys for a backup
      description: The response has the hashes of the secrets, and the AWS secrets themselves. `gramme backup` stores it only in encrypted backups.
      responses:
        "200": {description: The access keys., content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Value"}}}}
        "503": {$ref: "#/components/responses/unavailable"}
    put:
      tags: [backup]
      operationId: restoreKeys
      summary: Restore the access keys of a backup
      description: Adds the keys that a `POST` returned, in this cluster or another. It removes no key, and brings back none that this cluster has revoked. The cluster must have a key already.
      requestBody: {required: true, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Value"}}}}
      responses:
        "200": {description: What became of each key., content: {application/json: {schema: {$ref: "#/components/schemas/RestoredKeys"}, example: {restored: [shop], revoked: [], conflicting: []}}}}
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/refused"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/backups/reports:
    post:
      tags: [backup]
      operationId: reportBackup
      summary: Report a backup
      description: "`gramme backup` tells each member when a backup has ended. A complete one resets the metric `gramme_backup_age_seconds`."
      parameters:
        - {name: overdueAfter, in: query, required: true, schema: {type: integer, minimum: 1}, description: The seconds after which the next backup is overdue., example: 93600}
        - {name: failed, in: query, schema: {type: boolean, default: false}, description: Whether the backup failed or is incomplete. The doctor then warns.}
      responses:
        "200": {description: The node has noted the backup., content: {application/json: {schema: {$ref: "#/components/schemas/LastBackup"}, example: {ageSeconds: 0, overdueAfterSeconds: 93600}}}}
        "400": {$ref: "#/components/responses/bad"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/restore:
    post:
      tags: [backup]
      operationId: restore
      summary: Restore a page of a backup
      description: |
        Takes a page as `GET /v1/backup/{partition}` returned it, from this cluster or another. The node responds once the page is on its disk. From
        there the page reaches every owner of its keys, and the owners merge it with what they have. Sending a page twice is safe. While the node has
        too many hints to deliver, it returns 503: send the page again later. If the cluster has purged tombstones since the backup, the page may
        contain values that were deleted since, and the node refuses it (409). It also refuses records for a bucket without the property `records`
        (409). A key of a strong bucket is restored like a write, so it needs a majority of its owners, and the bucket must be strong already (503).
      parameters:
        - {name: stamp, in: query, schema: {type: string, pattern: "^([0-9]{1,18}|any)$", default: "0"}, description: "The lowest `Gramme-Stamp` of the partition's pages, or `Gramme-Dated` under the conditions described there. With `any` the node restores a page of any age, and values that were deleted since the backup come back. Use `any` also for a page from another cluster, because its numbers mean nothing here."}
        - {name: foreign, in: query, schema: {type: boolean, default: false}, description: "Whether the page is from another cluster. If so, a conflict between a strong key and its value on the page is decided by write time alone."}
        - {name: check, in: query, schema: {type: boolean, default: false}, description: "Store nothing, but read each key on the page. The response is 404 if a read finds neither the page's value nor a later write. Otherwise `kept` lists the keys that show something else."}
      requestBody: {required: true, content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Value"}}}}
      responses:
        "200": {description: The records are restored. `records` is their number., content: {application/json: {schema: {$ref: "#/components/schemas/RestoredPage"}, example: {records: 2048}}}}
        "400": {$ref: "#/components/responses/bad"}
        "404": {$ref: "#/components/responses/notFound"}
        "409": {$ref: "#/components/responses/deletesForgotten"}
        "413": {$ref: "#/components/responses/tooLarge"}
        "500": {$ref: "#/components/responses/broken"}
        "503": {$ref: "#/components/responses/unavailable"}
        "507": {$ref: "#/components/responses/full"}
  /v1/keys:
    get:
      tags: [access]
      operationId: accessKeys
      summary: List the access keys
      description: The response contains no secrets.
      responses:
        "200": {description: All keys that this node knows., content: {application/json: {schema: {type: object, required: [keys], properties: {keys: {type: array, items: {$ref: "#/components/schemas/AccessKey"}}}}}}}
        "503": {$ref: "#/components/responses/unavailable"}
    post:
      tags: [access]
      operationId: addAccessKey
      summary: Add an access key
      description: The response contains the key's secret, which no node can show again. The other nodes know the key within seconds. The first key of a cluster can't be created here; run `gramme key init` on a node's machine.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Has either `grants`, or `rights` and `buckets` for a single grant.
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string, description: "1 to 64 letters, digits, dots, dashes or underscores, or `role.` and an identity provider's role of up to 256 printable characters."}
                grants: &grants {type: array, items: {$ref: "#/components/schemas/Grant"}}
                rights: &rights {type: array, minItems: 1, items: {type: string, enum: [read, write, admin, metrics]}}
                buckets: &buckets {type: array, minItems: 1, maxItems: 256, items: {type: string}, description: "Names of buckets. A trailing star matches all names with that prefix, and a star alone matches all buckets. `carts/alice-*` matches the keys in `carts` that begin with these bytes, percent-encoded."}
                ends: {type: string, format: date-time, description: "When the key expires. By default it never does."}
                requestsPerSecond: &requests {type: integer, minimum: 0, description: "The request rate limit on each node. 0 means no limit."}
                bytesPerSecond: &bytes {type: integer, minimum: 0, description: "The bandwidth limit on each node, for both directions together. 0 means no limit."}
                certificate: &certificate {type: [string, "null"], maxLength: 256, description: "The common name in the certificate of a client, or its alternative name as `dns:NAME`, `uri:NAME` or `email:NAME`. A key with this field has no secret."}
                dynamodb: &dynamodb {type: boolean, description: "Whether the key has a second secret, which signs requests to DynamoDB's API. Nodes keep it in plain text."}
            example: {name: shop, rights: [read, write], buckets: [carts]}
      responses:
        "201": {description: The key and its secret., content: {application/json: {schema: {$ref: "#/components/schemas/AccessKey"}}}}
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/refused"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/keys/{name}:
    parameters:
      - &key-name {name: name, in: path, required: true, schema: {type: string}, description: "The name of the access key.", example: shop}
    patch:
      tags: [access]
      operationId: editAccessKey
      summary: Grant and withdraw permissions of an access key
      description: The key keeps its secrets. A withdrawal names patterns exactly as the key has them, and is refused if a wider pattern would keep the permission in force. Concurrent edits all take effect.
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {grant: *grants, withdraw: *grants}}
            example: {grant: [{rights: [read], buckets: [orders]}], withdraw: [{rights: [write], buckets: [carts]}]}
      responses:
        "200": {description: The edited key., content: {application/json: {schema: {$ref: "#/components/schemas/AccessKey"}}}}
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/refused"}
        "503": {$ref: "#/components/responses/unavailable"}
    delete:
      tags: [access]
      operationId: removeAccessKey
      summary: Remove an access key
      description: A removed key never becomes valid again, even if some nodes were down when it was removed.
      responses:
        "200": {description: The key is removed., content: {application/json: {schema: {type: object, required: [removed], properties: {removed: {type: string}, unaware: {type: array, items: {type: string}, description: The members that have not received the removal. Absent if all have.}}}}}}
        "409": {$ref: "#/components/responses/refused"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/keys/{name}/rotate:
    parameters:
      - *key-name
    post:
      tags: [access]
      operationId: rotateAccessKey
      summary: Give an access key a new secret
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {keepSeconds: {type: integer, minimum: 0, default: 86400, description: How long the previous secrets stay valid.}}}, example: {keepSeconds: 3600}}}}
      responses:
        "200": {description: The key and its new secret., content: {application/json: {schema: {$ref: "#/components/schemas/AccessKey"}}}}
        "400": {$ref: "#/components/responses/bad"}
        "409": {$ref: "#/components/responses/refused"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/whoami:
    get:
      tags: [access]
      operationId: whoami
      summary: Show the sender's own permissions
      description: |
        Any access key may ask. A request without credentials gets 401, but no line in the audit log.
      responses:
        "200":
          description: The name of the access key, and what it allows.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Identity"}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/audit:
    get:
      tags: [access]
      operationId: audit
      summary: Show the audit log
      description: |
        The latest 200 lines of this node's audit log since its start: changes of the ring, of keys and of buckets, and refused requests. Each node
        logs only the requests that it received.
      responses:
        "200":
          description: The lines, the newest first.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AuditEntries"}
              example:
                node: n1
                entries:
                  - {time: "2026-03-01T09:30:00.120Z", who: admin, what: POST /v1/cluster/leave, from: "10.0.0.7:51034", status: 200, detail: {node: n3}}
        "503": {$ref: "#/components/responses/unavailable"}
  /v1/echo:
    get:
      tags: [cluster]
      operationId: echo
      summary: Return bytes from memory
      description: This is the baseline of benchmarks. The request takes the same path through the server as a read, but does not use the store.
      parameters:
        - {name: bytes, in: query, schema: {type: integer, minimum: 0, maximum: 1048576, default: 1024}, example: 1024}
      responses:
        "200": {description: As many bytes as requested., content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Value"}}}}
        "400": {$ref: "#/components/responses/bad"}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: The secret of an access key.}
    basic: {type: http, scheme: basic, description: "Any user name, and the secret of an access key as the password."}
    certificate: {type: mutualTLS, description: "A client certificate for which an access key was created. It is used only if the request has no `Authorization` header."}
  parameters:
    bucket: {name: bucket, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9._-]{1,64}$"}, description: "The bucket's name: 1 to 64 letters, digits, dots, dashes or underscores, but not . or .. alone.", example: photos}
    key: {name: key, in: path, required: true, schema: {type: string, minLength: 1}, description: "The key, percent-encoded: 1 byte to 1 KiB by default.", example: cat}
    sort: {name: sort, in: path, required: true, schema: {type: string, minLength: 1}, description: "The sort key of a record, percent-encoded like a key: 1 byte to 1 KiB by default.", example: "2026-01-31T12:00:00.000Z"}
    r: {name: r, in: query, schema: {type: integer, minimum: 1}, description: "The number of replicas that a read waits for, 1 to N. The default is the bucket's r."}
    w: {name: w, in: query, schema: {type: integer, minimum: 1}, description: "The number of replicas that a write waits for, 1 to N. The default is the bucket's w."}
    resolve: {name: resolve, in: query, schema: {type: string, enum: [siblings, latest]}, description: "What a read returns if the key has siblings: all of them (300), or the latest value (200) and a context that covers them all. The default is the bucket's."}
    timeout: {name: timeout, in: query, schema: {type: integer, minimum: 1, maximum: 60000, default: 5000}, description: "The request's deadline in milliseconds."}
    quorum: {name: quorum, in: query, schema: {type: string, enum: [sloppy, strict, local]}, description: "With sloppy, other nodes may take the place of owners that are down. With strict, only owners count, and r and w are majorities unless the request or the bucket sets them. With local, a majority of the owners in the contacted node's site is required, instead of r and w. The default is sloppy, unless the bucket sets another."}
    context: {name: Gramme-Context, in: header, schema: {type: string}, description: "The context from your last read or write of this key. The write replaces what it covers. You can send several contexts, separated by commas or in repeated headers."}
    idempotencyKey: {name: Idempotency-Key, in: header, schema: {type: string, maxLength: 255}, description: "A unique identifier of this write. A retry with the same identifier is applied only once and gets the original response. A different value with the same identifier is refused."}
    attempt: {name: Gramme-Attempt, in: header, schema: {type: string}, description: "For a write that the client may hedge: the times of its first attempt, of its earliest second attempt, and of this attempt's deadline, in milliseconds since 1970 and separated by spaces. A copy that comes too late gets 410."}
    ttl: {name: Gramme-Ttl, in: header, schema: {type: string, pattern: "^([1-9][0-9]{0,8}|never)(; ?(extend|set))?$"}, description: "The seconds until the value expires, 1 to 315360000, or never. A PATCH with a body makes an existing document expire in at most that time; with '; extend' in at least, and with '; set' in exactly that time. The default is the bucket's ttlSeconds; without that, the value never expires. A read does not find an expired value.", example: "3600"}
    ifMatch: {name: If-Match, in: header, schema: {type: string}, description: "Writes only if the key has this ETag. It needs a majority of the key's owners. The write replaces what the check found. With * and a Gramme-Context, it replaces what the context covers.", example: '"1f3a9c-2b"'}
    ifNoneMatch: {name: If-None-Match, in: header, schema: {type: string}, description: "With *, writes only if the key has no value. It then needs a majority of the key's owners.", example: "*"}
  headers:
    context: {description: "The key's causal context. Send it unchanged with the next write of this key.", required: true, schema: {type: string}}
    etag: {description: "Identifies the version, or the set of siblings.", required: true, schema: {type: string}}
    modified: {description: "The time of the write, by the clock of its coordinator.", required: true, schema: {type: string}, example: "Sat, 21 Nov 2026 13:00:00 GMT"}
    expires: {description: "The time at which the value expires. Absent if it never does.", schema: {type: string, format: date-time}, example: "2026-11-21T19:30:00.250Z"}
    cache: {description: "A cache may store the response, but must revalidate it before each use. An unconfirmed read has no-store.", required: true, schema: {type: string}, example: no-cache}
    vary: {description: "The response may depend on Accept, because siblings come in several formats.", required: true, schema: {type: string}, example: Accept}
    unconfirmed: {description: "Present if no owner of the key has confirmed the read. The key may have values or fields that the response lacks.", schema: {type: boolean}, example: true}
    siblings: {description: "The number of siblings.", required: true, schema: {type: integer}}
  responses:
    bad: {description: "The request is not valid. The detail says why.", content: &problem {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}}
    notFound: {description: The key has no value., headers: {Gramme-Context: *of-missing-key}, content: *problem}
    noSuchDelete: {description: "The cluster does not know this delete, or has forgotten it.", content: *problem}
    noSuchNode: {description: "This node does not know a node with this id.", content: *problem}
    refused: {description: "This change is not possible. The detail says why, and what to do. Nothing was changed.", content: *problem}
    notOwner: {description: "This node does not own the partition in the settled ring, or its copy is incomplete.", content: *problem}
    deletesForgotten: {description: "The page has records for a bucket that does not have records enabled, or tombstones were purged since the backup, or are about to be, so the page may contain values that were deleted since. Nothing of the affected partition was restored.", content: *problem}
    slow: {description: The body took too long to arrive. Nothing was written., content: *problem}
    lateAttempt:
      description: This copy of a hedged write came too late, and has done nothing.
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
    tooManySiblings: {description: "The key has too many siblings, or the document does not allow the change. Nothing was written. For siblings: read the key, merge them, and write the result with the context of that read.", content: *problem}
    changeRefused: {description: "The document does not allow the change. Nothing was written.", content: *problem}
    condition: {description: "The key does not meet the condition, or the client must read its document again. Nothing was written.", content: *problem}
    keyReused: {description: "The Idempotency-Key was used for another write. Nothing was written.", content: *problem}
    tooLarge: {description: The body or the metadata is too large. Nothing was written., content: *problem}
    keyTooLong: {description: The key or the sort key is too long., content: *problem}
    broken: {description: "The node failed unexpectedly, or its disk failed.", content: *problem}
    unavailable:
      description: "Too few replicas can be reached, the node is overloaded, starting or stopping, or the outcome of the write is unknown."
      headers:
        Retry-After: {description: The seconds to wait before you try again., schema: {type: integer}}
        Idempotency-Key: {description: "Present if the outcome of the write is unknown. Repeat the write with it.", schema: {type: string}}
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
          example: {type: "urn:gramme:problem:indeterminate", title: The outcome of the write is unknown, status: 503, detail: "deadline passed (1 of 2 replicas acknowledged)", instance: /v1/kv/photos/cat, hint: "Repeat the write with the Idempotency-Key of this response; it will not be applied twice.", outcome: indeterminate}
    timeout: {description: The deadline passed. Nothing was written., content: *problem}
    full: {description: "The disks are full. Nothing was written. Reads still work.", content: *problem}
  # The other schemas come from the records of the package dev.gramme.api.
  schemas:
    Problem:
      type: object
      description: An error, as RFC 9457 defines it.
      required: [type, title, status, detail, instance, hint]
      properties:
        type: {type: string, description: "Identifies the kind of error: urn:gramme:problem: and a name that never changes."}
        title: {type: string}
        status: {type: integer}
        detail: {type: string, description: "What happened, and to what."}
        instance: {type: string, description: "The request's path. Of a path over 256 characters, only the leading segments that fit."}
        hint: {type: string, description: What you can do.}
        outcome: {type: string, enum: [failed, indeterminate], description: "The outcome of a write: failed means that nothing was written, indeterminate that the write may appear later."}
        unconfirmed: {type: boolean, description: "Present in a 404 that no owner of the key has confirmed. The key may exist."}
        operations: {type: array, items: {$ref: "#/components/schemas/OperationAnswer"}, description: "For a refused transaction: the result of each operation, with the status 424 for those that would have succeeded."}
      examples:
        - {type: "urn:gramme:problem:bad-parameter", title: A query parameter is not valid, status: 400, detail: "w must be a number from 1 to 3, not '4'", instance: /v1/kv/photos/cat, hint: "See /q/swagger-ui for the parameters of each operation and their ranges."}
    Value: {description: "Any bytes.", format: binary}
    DocumentChange:
      type: object
      description: "Operations on the fields of a document, which are named by JSON Pointers (RFC 6901)."
      additionalProperties: false
      properties:
        if:
          type: object
          description: "Conditions on fields, in a strong bucket. All tests must pass, or the response is 412. A pointer can index into an array, as in /seats/0/state. Numbers compare by their values."
          additionalProperties:
            type: object
            additionalProperties: false
            properties:
              equals: {description: "The field equals this JSON value."}
              notEquals: {description: "The field is missing, or differs from this JSON value."}
              exists: {type: boolean}
              lessThan: &ordered {description: "A number or a string to compare the field with."}
              atMost: *ordered
              greaterThan: *ordered
              atLeast: *ordered
              contains: {description: "The field is an array that contains this element."}
              lacks: {description: "The field is not an array that contains this element."}
              asTimes: {type: array, items: {type: string}, description: "The names of the tests whose operand is a time with an offset (RFC 3339). They compare instants if the field is a time too."}
        set: {type: object, additionalProperties: true, description: "The new values of fields."}
        remove: {type: array, items: {type: string}, description: "The fields to remove."}
        increment: {type: object, additionalProperties: {type: number}, description: "What to add to numbers. It can be negative, or a fraction."}
        add: {type: object, additionalProperties: true, description: "An element, or an array of elements, to add to each set."}
        append: {type: object, additionalProperties: true, description: "An element, or an array of elements, to append to each list. Order and duplicates are kept."}
        discard: {type: object, additionalProperties: true, description: "An element, or an array of elements, to remove from each set or list."}
      example: {set: {/name: Ann}, increment: {/visits: 1}, add: {/items: [tea]}}
    Grant:
      type: object
      description: Each of these permissions on each of these patterns.
      required: [rights, buckets]
      additionalProperties: false
      properties:
        rights: *rights
        buckets: *buckets
    AccessKey:
      type: object
      required: [name, rights, buckets, created, ends, requestsPerSecond, bytesPerSecond, secrets]
      properties:
        name: {type: string}
        grants: *grants
        rights: {type: array, items: {type: string, enum: [read, write, admin, metrics]}, description: The permissions of the first grant.}
        buckets: {type: array, items: {type: string}, description: The patterns of the first grant.}
        created: {type: [string, "null"], format: date-time}
        ends: {type: [string, "null"], format: date-time, description: "Null if the key never expires."}
        requestsPerSecond: *requests
        bytesPerSecond: *bytes
        certificate: *certificate
        dynamodb: *dynamodb
        secrets: {type: array, description: "One entry for each valid secret.", items: {type: object, required: [ends], properties: {ends: {type: [string, "null"], format: date-time}}}}
        secret: {type: string, description: "The new secret. Present only in the response to the request that created it, and never for a certificate's key."}
        dynamodbSecret: {type: string, description: "The new secret for DynamoDB's API, in addition to `secret`. The access key id is the key's name."}
        unaware: {type: array, items: {type: string}, description: The members that have not received a change. Absent if all have.}
    Operation:
      type: object
      description: "One operation of a batch. A put needs exactly one of text, json and base64. The other fields mean the same as the headers of a single request."
      required: [op, bucket]
      properties:
        op: {type: string, enum: [get, put, patch, delete, check], description: Only a transaction has checks.}
        bucket: {type: string}
        key: {type: string, description: The key as text.}
        keyBase64: {type: string, description: "The key in Base64, if it is not UTF-8."}
        sort: {type: string, description: "The sort key as text, for a record."}
        sortBase64: {type: string, description: "The sort key in Base64, if it is not UTF-8."}
        text: {type: string, description: The value as text.}
        json: {description: "The value as JSON. For a patch, the change of the document, or a merge patch if the contentType says so."}
        base64: {type: string, description: The value in Base64.}
        contentType: {type: string, description: "The default is text/plain, application/json or application/octet-stream."}
        contentEncoding: {type: string, description: "The coding of the value, such as gzip. It is not decoded."}
        metadata: {type: object, additionalProperties: {type: string}}
        ttl: {description: "The seconds until the value expires, or never.", oneOf: [{type: integer}, {type: string}]}
        ttlMode: {type: string, enum: [extend, set], description: "For a patch, as the mode in the header Gramme-Ttl."}
        expires: {type: string, format: date-time, description: "When the value expires, in place of ttl."}
        context: {type: string}
        ifMatch: {type: string}
        ifNoneMatch: {type: string}
        attempt: {type: string, description: "As the header Gramme-Attempt."}
        idempotencyKey: {type: string}
        bucketProperties: {type: object, additionalProperties: true, description: "Ignored. The first line of an export names its bucket's properties here."}
        resolve: {type: string, enum: [siblings, latest], description: "What a get returns if the key has siblings. The default is set by the bucket."}
      examples:
        - {op: put, bucket: carts, key: alice, json: [tea]}
        - {op: get, bucket: carts, key: bob}
        - {op: put, bucket: orders, key: ann, sort: "2026-01-31T12:00:00.000Z", json: {total: 12}}
        - {op: patch, bucket: profiles, key: bob, json: {increment: {/visits: 1}}}
    OperationAnswer:
      type: object
      required: [status]
      properties:
        bucket: {type: string}
        key: {type: string, description: Absent if it is not UTF-8.}
        keyBase64: {type: string}
        sort: {type: string, description: "The sort key of a record. Absent for other values, and if it is not UTF-8."}
        sortBase64: {type: string, description: Present for a record.}
        status: {type: integer, description: The HTTP status that the operation would have had alone.}
        context: {type: string}
        etag: {type: string}
        lastModified: {type: string}
        expires: {type: string, format: date-time}
        unconfirmed: {type: boolean, description: "Present if no owner of the key has confirmed the read."}
        siblingCount: {type: string, description: "Present if the key has several siblings."}
        siblings: {type: array, items: {$ref: "#/components/schemas/Sibling"}}
        contentType: {type: string}
        contentEncoding: {type: string}
        metadata: {type: object, additionalProperties: {type: string}}
        json: {description: "With values=json: the value itself, if it is JSON. Then there is no text."}
        text: {type: string, description: "The value, if it is UTF-8."}
        base64: {type: string, description: "The value in Base64, if it is not UTF-8."}
        idempotencyKey: {type: string, description: "Present if the outcome of a write is unknown: repeat it with this key."}
        retryAfter: {type: string}
        problem: {$ref: "#/components/schemas/Problem"}
