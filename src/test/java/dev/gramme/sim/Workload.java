package dev.gramme.sim;

import dev.gramme.sim.clients.Batcher;
import dev.gramme.sim.clients.BulkDeleter;
import dev.gramme.sim.clients.DocumentClient;
import dev.gramme.sim.clients.ExpiryClient;
import dev.gramme.sim.clients.IndexedBucket;
import dev.gramme.sim.clients.ItemClient;
import dev.gramme.sim.clients.Lister;
import dev.gramme.sim.clients.RecordBatcher;
import dev.gramme.sim.clients.RestClient;
import dev.gramme.sim.clients.StrongClient;
import java.util.List;

/**
 * Describes what the clients do.
 *
 * @param clients number of clients; each has one request at a time
 * @param hotKeys number of keys that get half of the requests
 * @param coldKeys number of keys that share the other half
 * @param thinkMillis mean pause between two operations of a client
 * @param strictShare share of clients that only use strict quorums with R + W &gt; N
 * @param weakQuorumShare share of the other clients' requests with R = 1 and W = 1
 * @param readShare share of operations that begin with a read; the others write with an older context or none
 * @param ttlShare share of puts with a time to live of some seconds
 * @param deleteFactor factor by which deletes are more frequent than usual
 */
public record Workload(
        int clients,
        int hotKeys,
        int coldKeys,
        int thinkMillis,
        double strictShare,
        double weakQuorumShare,
        double readShare,
        double ttlShare,
        int deleteFactor) {
    static final Workload MIXED = new Workload(8, 3, 60, 120, 0.4, 0.2, 0.6, 0, 1);
    /** Enough keys for each of a hundred nodes to store some. */
    static final Workload MANY_KEYS = new Workload(16, 20, 400, 100, 0.4, 0.2, 0.6, 0, 1);
    /** All clients use the same few keys. */
    static final Workload FEW_KEYS = new Workload(8, 2, 6, 120, 0.4, 0.2, 0.6, 0, 1);
    /** Few keys, mostly with R = 1 and W = 1, so that every copy counts. */
    static final Workload WEAK_QUORUMS = new Workload(8, 2, 12, 100, 0.1, 0.9, 0.6, 0, 1);

    /** Few reads, so that reads do not remind a node of writes that it has forgotten. */
    static final Workload BLIND_WRITES = new Workload(8, 1, 30, 60, 0.1, 0.2, 0.1, 0, 1);

    /** Writes at W = 1 without reads, so that most versions stay and the loss of any of them shows. */
    static final Workload UNREAD_WRITES = new Workload(16, 4, 4, 400, 0, 1, 0, 0, 0);

    /** Few keys with long pauses between writes, so that the next write does not hide a late one. */
    static final Workload IDLE_KEYS = new Workload(8, 2, 6, 400, 0.5, 0, 0.5, 0.1, 1);

    /** Values that soon expire, and many reads of them. */
    static final Workload SHORT_LIVED_VALUES = new Workload(8, 3, 12, 80, 0.4, 0.2, 0.75, 0.6, 1);

    /** Many keys. Most are deleted and then left alone for some seconds, so that nodes purge their tombstones. */
    static final Workload MANY_DELETES = new Workload(8, 2, 60, 100, 0.4, 0.2, 0.6, 0, 4);

    /**
     * Many keys, deletes and some expiries, with a client that lists the keys ({@link Lister}) and one that sends
     * batches ({@link Batcher}).
     */
    public static final Workload LISTED = new Workload(8, 3, 60, 100, 0.6, 0.2, 0.5, 0.05, 3);

    /** Like {@link #LISTED}, but most values are records, and {@link RecordBatcher} sends the batches. */
    public static final Workload RECORDS = new Workload(8, 3, 48, 100, 0.6, 0.2, 0.5, 0.05, 3);
    /** Many keys and few deletes, with a client that deletes many keys at once ({@link BulkDeleter}). */
    public static final Workload BULK_DELETED = new Workload(8, 3, 40, 100, 0.7, 0.2, 0.4, 0.02, 0);

    /** Keys that clients of the REST API also write without contexts ({@link RestClient}). */
    public static final Workload WITHOUT_CONTEXTS = new Workload(4, 1, 16, 150, 0.6, 0, 0.6, 0, 1);

    /** Mostly documents that merge themselves ({@link DocumentClient}). */
    public static final Workload DOCUMENTS = new Workload(2, 1, 4, 300, 0.6, 0, 0.6, 0, 1);

    /** Like {@link #DOCUMENTS}, but many changes also append to a list. */
    public static final Workload LISTS = new Workload(2, 1, 3, 300, 0.6, 0, 0.6, 0, 1);

    /** Mostly documents that expire while other nodes change them ({@link ExpiryClient}). */
    public static final Workload EXPIRING_DOCUMENTS = new Workload(1, 1, 7, 400, 0.6, 0, 0.6, 0, 1);

    /** Mostly keys of a strong bucket ({@link StrongClient}). */
    public static final Workload STRONG = new Workload(1, 1, 5, 400, 0.6, 0, 0.6, 0, 1);

    /** Mostly transactions ({@link dev.gramme.sim.clients.BankClient}). */
    public static final Workload BANK = new Workload(1, 1, 2, 900, 0.6, 0, 0.6, 0, 1);

    /** Mostly DynamoDB's writes ({@link ItemClient}). */
    public static final Workload ITEMS = new Workload(1, 1, 6, 400, 0.6, 0, 0.6, 0, 1);

    /** Like {@link #ITEMS}, but half of the attempts take the way for older owners. */
    public static final Workload ITEMS_DURING_UPGRADE = new Workload(1, 1, 7, 400, 0.6, 0, 0.6, 0, 1);

    /** Mostly values with indexes, in buckets of all kinds ({@link IndexedBucket}). */
    public static final Workload INDEXED = new Workload(1, 1, 3, 400, 0.6, 0, 0.6, 0, 1);

    /** Like {@link #INDEXED}, but the indexes are over arrays. */
    public static final Workload INDEXED_ARRAYS = new Workload(1, 1, 2, 400, 0.6, 0, 0.6, 0, 1);

    /** Mostly changes of buckets and tables ({@link dev.gramme.sim.clients.CatalogueClient}). */
    public static final Workload CATALOGUE = new Workload(1, 1, 2, 700, 0.6, 0, 0.6, 0, 1);

    /** Mostly tables whose items expire ({@link dev.gramme.sim.tables.SessionTables}). */
    public static final Workload TABLES = new Workload(1, 1, 3, 700, 0.6, 0, 0.6, 0, 1);

    /** Mostly buckets with streams of keys ({@link dev.gramme.sim.changes.StreamedBucket}). */
    public static final Workload CHANGED_KEYS = new Workload(1, 1, 2, 800, 0.6, 0, 0.6, 0, 1);
    /** Mostly a strong bucket with a history. */
    public static final Workload HISTORY = new Workload(1, 1, 3, 800, 0.6, 0, 0.6, 0, 1);

    static final List<Workload> ALL = List.of(MIXED, FEW_KEYS, WEAK_QUORUMS, BLIND_WRITES);
}
