package dev.gramme.protocol.codec;

/**
 * The <i>format</i>, a numbered revision of the wire protocol, with which each feature came. A feature that adds a
 * message, a field or an enum constant needs a constant here, with a format that no release has yet. During a rolling
 * upgrade, code compares these numbers with the newest format that a member understands, before it sends that member a
 * message or allows the feature. The codecs use them to tell which fields a message has. The package description has
 * the rules for new formats.
 */
public final class Formats {
    /** Still in use, because every message is sent in the oldest format that can express it. */
    public static final int FIRST = 1;

    static final int EXPIRY = 2;

    /** The messages of anti-entropy. */
    static final int EXCHANGES = 2;

    /** The lineage of a cluster's rings. */
    static final int LINEAGES = 2;

    /** Answers of replicas that may have lost data. */
    static final int INCOMPLETE_PARTITIONS = 3;

    /** Purges of tombstones, and their fences. */
    static final int FENCES = 4;

    /** A forwarded put names the process for which it is meant, so that a restarted node can refuse it. */
    static final int BOOT_IDS = 5;

    /** A request with a strict quorum names the ring whose owners it counts. */
    public static final int STRICT_RINGS = 6;

    /** Extending the expiry of a value. Older versions mistake two expiries of one version for damage. */
    public static final int RENEWALS = 6;

    /**
     * Single dots beyond the version vector of a context; digests of replaced values; and the time at which a put was
     * requested.
     */
    public static final int DOTS = 7;

    /** The bucket property {@code resolve}. */
    static final int RESOLVING = 8;

    public static final int ACCESS_KEYS = 9;
    public static final int LISTINGS = 10;

    /** Asking a node for the ids of its latest writes, before a background delete. */
    public static final int LAST_DOTS = 11;

    /** Fetching all keys of some Merkle leaves with their values. */
    public static final int LEAF_STATES = 12;

    /** Long ranges of dots in contexts. */
    public static final int RANGES = 13;

    /** Access keys that are limited to a prefix of keys, belong to a certificate, or sign requests. */
    public static final int KEY_PREFIXES = 13;

    /** The messages by which nodes ask each other for their load. */
    static final int LOADS = 13;

    public static final int DOCUMENTS = 13;
    public static final int STRONG_BUCKETS = 13;
    public static final int RECORDS = 13;
    static final int INDEXES = 13;

    /** Changes that append to lists, and documents with appended elements. */
    public static final int LISTS = 14;

    /** Conditional writes of DynamoDB items, which the proposer evaluates. */
    public static final int ITEM_CHANGES = 14;

    /** The command that restores a strong key. */
    public static final int RESTORES = 14;

    /** A time for each property of a bucket, and hashes by which large catalogues are compared in parts. */
    public static final int CATALOGUES = 14;

    static final int ARRAY_INDEXES = 14;
    public static final int TRANSACTIONS = 14;
    public static final int CHANGES = 14;
    public static final int SITES = 14;

    /** Authentication tags on the frames of the transport. */
    public static final int GMAC = 14;

    public static final int GMAC_SUBKEYS = 15;

    /** An R or W of a bucket that has been set back to the default. */
    public static final int DEFAULT_QUORUMS = 15;

    /** No new message, but the owners of a partition merge their replicas when their set shrinks. */
    public static final int SHRINKING = 15;

    /** Changes of N and of members' zones, staged or proposed. */
    public static final int PLACEMENT = 15;

    /** The messages that decide which node recovers an abandoned transaction. */
    public static final int HEARTBEATS = 15;

    /** No new message, but a lock shows a small value without being asked, and the size of a large one. */
    public static final int LOCKED_SIZES = 15;

    /** Page stamps. Older versions refuse the positions that have them. */
    public static final int PAGE_STAMPS = 15;

    /** The messages by which a node waits until all writes so far are in a change stream. */
    public static final int FLUSHES = 15;

    /** The messages by which nodes ask each other for reports on a topic. */
    public static final int REPORTS = 15;

    public static final int ENDED_STREAMS = 15;

    /** A Paxos Accept that has only the difference from the previous state. */
    public static final int DELTAS = 15;

    /**
     * Reads of a strong key's unpublished changes with a limit in bytes, and the message by which the publisher of a
     * change stream slows writers down.
     */
    public static final int PACED_HISTORIES = 15;

    /** The polls of nodes that follow the size of a StatefulSet. */
    public static final int FOLLOWING = 15;

    /** Fragments of large messages, and reports of progress. */
    public static final int FRAGMENTS = 15;

    /** Purge rounds that say that they remove nothing that a client wrote. */
    public static final int INTERNAL_PURGES = 15;

    /** Pieces of partition files, and transfers that skip equal Merkle leaves. */
    public static final int FILE_TRANSFERS = 15;
    /** Indexes whose fields are made of several attributes. */
    static final int COMPOSITE_INDEXES = 15;
    /** The messages by which a node learns that its disk was rolled back. */
    public static final int DISK_EPOCHS = 16;

    /** Listings of many partitions in one message. */
    public static final int SURVEYS = 16;

    /** Pages of strong buckets whose values need no gets. */
    public static final int STRONG_PAGES = 16;

    /** No new message, but index entries with a value, which older versions would not keep up to date. */
    public static final int PROJECTIONS = 16;

    /** Listings of a partition key's items in the order of an attribute. */
    public static final int SORTED_LISTINGS = 16;

    /** Forwarded puts that the receiver may decline. */
    public static final int OFFERS = 16;

    /** The question whether an owner's replica of a partition is complete and readable. */
    public static final int WITNESSES = 16;

    /** No message of its own: such members refuse or save the plain writes that reach a strong bucket. */
    public static final int UNORDERED_WRITES = 16;

    /** The time of the bucket's stream, in a Prepare. */
    public static final int HISTORY_LEASES = 16;

    /** The N that a pod wants, in polls. */
    public static final int FOLLOWED_REPLICAS = 16;

    /** Asking whether a replica is intact, and the answers of owners that have lost data. */
    public static final int LOST_PARTITIONS = 16;

    /** The times of a write that its client may hedge, and the resent writes of a state. */
    public static final int HEDGED_WRITES = 16;

    /** No new message: such members keep quiet connections open, and accept several from one node. */
    public static final int STRIPES = 16;

    /** No new message, but documents with resent changes, which older versions would merge differently. */
    public static final int RESENT_CHANGES = 17;

    /** No new message: such proposers count the age of a strong write from its date. */
    public static final int DATED_STRONG_WRITES = 17;

    /** The digest of a state, as the answer to a get. */
    public static final int DIGEST_READS = 16;

    /** The messages by which members compare their clocks. */
    public static final int CLOCKS = 16;
    /** Asking the coordinator of a document's change for its result. */
    public static final int RETURNED_DOCUMENTS = 16;

    /** The identity report of a node's data directory, in syncs. */
    public static final int CLUSTER_IDS = 16;

    /** Asking the owners of a partition whether they know of a purge. */
    public static final int PURGE_WITNESSES = 16;

    /** No new message, but stubs of expired values, for which older versions compute another digest. */
    public static final int STUBS = 16;

    /** Bucket properties that are stored under a tag. */
    public static final int TAGGED_PROPERTIES = 16;

    /** No new message: the ids of such members' requests say whether they know that the table was deleted. */
    public static final int RETIRED_BUCKETS = 17;

    /** The versions that a strong key had replaced before its first proposal. */
    public static final int PRE_CONSENSUS_HISTORIES = 17;

    /** No new message: such members keep the history of the last hour. */
    public static final int LAST_HOUR = 17;

    /** Asking an owner whether it lacks all keys of a restored page. */
    public static final int ABSENCE_REQUESTS = 17;

    /** Rings with an evicted member, and the polls before an automatic eviction or rejoin. */
    public static final int EVICTIONS = 18;

    /** The polls for the nodes' free space and the sizes of their partitions. */
    public static final int STORAGE_REPORTS = 19;

    /** The error on which a node stops. */
    public static final int FATAL_ERROR = 17;

    /** Puts with only the difference from a document's previous state, or with only the outline of their read. */
    public static final int DOCUMENT_DELTAS = 18;

    /** No new message: such members obey a bucket's strict quorum, which older versions store but ignore. */
    public static final int STRICT_BUCKETS = 18;

    /** Conditions that compare instants. */
    public static final int TIME_CONDITIONS = 18;

    /** No new message: such members mark a partition as lost if they gain it after all its owners were removed. */
    public static final int INHERITED_LOSSES = 18;

    /** The messages that try a link, and the checksum in the first frame of a connection. */
    public static final int LINK_PROBES = 19;

    /** No new message: such members can settle a document's PUT whose node knew its read only through another PUT. */
    public static final int CHAINED_PUTS = 19;

    /** Contexts and PUTs that say which part of a document's read had not expired. */
    public static final int EXPIRED_READS = 19;

    /** Answers to pings that say that the sender's disk lacks some of its bucket properties. */
    public static final int UNSAVED_BUCKETS = 19;

    /** No new message: such members keep a strong key's proposer until the change that removes it is locked. */
    public static final int STEADY_PROPOSERS = 19;

    private Formats() {}
}
