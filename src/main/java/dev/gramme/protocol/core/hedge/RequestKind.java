package dev.gramme.protocol.core.hedge;

/**
 * Requests to other nodes that take about equally long in a healthy cluster. Each kind has its own {@link
 * UsualLatency}, from which its hedge delay follows. With a shared one, slow kinds would be hedged all the time, and
 * fast ones too late.
 */
public enum RequestKind {
    /** A replica reads one key. */
    READ,
    /** A replica reads a page of a listing. */
    PAGE,
    /** An owner merges the pages of a strong bucket. */
    FORWARDED_PAGE,
    /** A node lists keys in many partitions. */
    KEY_SURVEY,
    /** A node estimates the sizes of buckets in many partitions. */
    BUCKET_SURVEY,
    /** A replica stores a version. */
    STORE,
    /** An owner stores its vote on a strong key. */
    VOTE,
    /** An owner coordinates a put. */
    FORWARDED_PUT,
    /** An owner coordinates the read of a strong key. */
    FORWARDED_READ,
    /** A proposer carries out any other command for a strong key. */
    PROPOSAL
}
