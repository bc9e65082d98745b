package dev.gramme.protocol.codec;

/**
 * The numbers that identify the types of messages. Each encoded message has one as its second byte. They are part of
 * the wire format, so a number is never changed or reused.
 */
final class MessageType {
    static final int COORDINATE_PUT = 1;
    static final int COORDINATE_PUT_REPLY = 2;
    static final int REPLICA_PUT = 3;
    static final int REPLICA_PUT_REPLY = 4;
    static final int REPLICA_GET = 5;
    static final int REPLICA_GET_REPLY = 6;
    // 7 was used before the first release.
    static final int BUCKET_TABLE = 8;
    static final int REFUSAL = 9;
    static final int PULL_PARTITION = 10;
    static final int PULL_KEYS = 11;
    static final int STATES_PAGE = 12;
    static final int PING = 13;
    static final int ACK = 14;
    static final int PING_REQUEST = 15;
    static final int NACK = 16;
    static final int RUMOURS = 17;
    static final int EXCHANGE = 18;
    static final int TREE_NODES = 19;
    static final int TREE_HASHES = 20;
    static final int LEAF_KEYS = 21;
    static final int LEAF_DIGESTS = 22;
    static final int REPAIR_STATES = 23;
    static final int OUTDATED = 24;
    static final int PURGE_ASK = 25;
    static final int PURGE_KEYS = 26;
    static final int PURGE_RAISE = 27;
    static final int PURGE_COMMIT = 28;
    static final int PURGE_DONE = 29;
    static final int LIST_KEYS = 30;
    static final int KEY_PAGE = 31;
    static final int LIST_BUCKETS = 32;
    static final int BUCKET_PAGE = 33;
    static final int ASK_DOTS = 34;
    static final int LAST_DOTS = 35;
    static final int LEAF_STATES = 36;
    static final int LOAD_REQUEST = 37;
    static final int LOAD_REPORT = 38;
    static final int VOTE_REQUEST = 39;
    static final int VOTE = 40;
    static final int REQUESTS = 41;
    static final int REPLIES = 42;
    static final int INDEX_REQUEST = 43;
    static final int INDEX_REPLY = 44;
    static final int FRAGMENT = 45;
    static final int PROGRESS = 46;
    static final int REPORT_REQUEST = 47;
    static final int REPORT = 48;
    static final int SHARD = 50;
    static final int BULK_REQUEST = 53;
    static final int BULK_PIECE = 54;
    static final int TRANSACTION = 55;
    static final int POD_POLL = 60;
    static final int INTACT_REQUEST = 61;
    static final int INTACT_REPLY = 62;
    static final int CLOCK_REQUEST = 64;
    static final int CLOCK_REPLY = 65;
    static final int DISK_MARKS = 73;

    static final int PURGE_INQUIRY = 67;
    static final int PURGE_TESTIMONY = 68;

    static final int WITNESS_REQUEST = 76;

    private MessageType() {}
}
