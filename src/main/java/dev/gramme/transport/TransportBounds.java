package dev.gramme.transport;

/**
 * The limits of the transport between nodes: how much it holds, and how long it waits.
 *
 * @param maxFrameBytes the longest frame that is sent or accepted, as JSON text. A longer one ends the connection, and
 *     a message that needs one is undeliverable
 * @param batchBytes a batch is closed when its messages have this many bytes; a longer message travels alone
 * @param maxQueuedBytes for each peer, the most queued bytes of requests and replies about keys. Partition transfers
 *     may use half as much in addition, and control messages such as gossip 1 MiB. Messages beyond that are
 *     undeliverable
 * @param maxUnansweredBytes for each connection, the most bytes handed to the socket and that the peer has not
 *     confirmed to have read. Beyond that, and one batch, messages wait in the queue, where urgent ones come first
 * @param maxInboundConnections further connections are closed as soon as they are accepted
 * @param maxContacts the most addresses with unknown nodes ({@link PeerTransport#contact}), each with at most one
 *     connection. For a new one, the one that was unused for longest is dropped; if all have connections, the message
 *     is lost
 * @param contactIdleMillis after this time without use, such a connection is closed
 * @param maxConnecting the most simultaneous attempts to connect to peers; others wait
 * @param connectTimeoutMillis for the TCP connection, and again for the first answer of the bridge
 * @param pingMillis the time between two pings on a busy connection, and the tick of its {@link PingSchedule}
 * @param silentMillis a connection is closed if a ping is followed by this time without any received data
 * @param reconnectMinMillis the wait before the second attempt to connect. It doubles with each failure, and is
 *     randomly shortened by up to half
 * @param reconnectMaxMillis the longest such wait
 */
public record TransportBounds(
        int maxFrameBytes,
        int batchBytes,
        long maxQueuedBytes,
        int maxUnansweredBytes,
        int maxInboundConnections,
        int maxContacts,
        int contactIdleMillis,
        int maxConnecting,
        int connectTimeoutMillis,
        int pingMillis,
        int silentMillis,
        int reconnectMinMillis,
        int reconnectMaxMillis) {
    /**
     * Below the 20,000,000 characters that the bridge's JSON parser (Jackson, with its defaults) accepts in one string.
     */
    public static final int LARGEST_FRAME_BYTES = 16 << 20;

    /**
     * This keeps the fragments of large messages in the CPU's caches, and below the 128 KiB at which the native
     * executable allocates an array more slowly.
     */
    private static final int BATCH_BYTES = 92 << 10;

    public static final TransportBounds DEFAULT = new TransportBounds(
            LARGEST_FRAME_BYTES,
            BATCH_BYTES,
            /* maxQueuedBytes= */ 16 << 20,
            /* maxUnansweredBytes= */ 1 << 20,
            /* maxInboundConnections= */ 1_024,
            /* maxContacts= */ 64,
            /* contactIdleMillis= */ 10_000,
            /* maxConnecting= */ 256,
            /* connectTimeoutMillis= */ 2_000,
            /* pingMillis= */ 1_000,
            /* silentMillis= */ 5_000,
            /* reconnectMinMillis= */ 50,
            /* reconnectMaxMillis= */ 2_000);

    public TransportBounds {
        if (maxFrameBytes < 1_024 || maxFrameBytes > LARGEST_FRAME_BYTES) {
            throw new IllegalArgumentException(
                    "maxFrameBytes must be 1024 to " + LARGEST_FRAME_BYTES + ", not " + maxFrameBytes);
        }
        if (batchBytes < 1 || maxQueuedBytes < 1 || maxUnansweredBytes < 1 || maxInboundConnections < 1) {
            throw new IllegalArgumentException("limits must be 1 or more: batchBytes " + batchBytes
                    + ", maxQueuedBytes " + maxQueuedBytes + ", maxUnansweredBytes " + maxUnansweredBytes
                    + ", maxInboundConnections " + maxInboundConnections);
        }
        if (maxContacts < 1 || contactIdleMillis < 1 || maxConnecting < 1) {
            throw new IllegalArgumentException("maxContacts " + maxContacts + " and contactIdleMillis "
                    + contactIdleMillis + ", maxConnecting " + maxConnecting + " must be 1 or more");
        }
        if (connectTimeoutMillis < 1 || pingMillis < 1 || silentMillis <= pingMillis) {
            throw new IllegalArgumentException("connectTimeoutMillis " + connectTimeoutMillis + " and pingMillis "
                    + pingMillis + " must be 1 or more, silentMillis " + silentMillis + " more than pingMillis");
        }
        if (reconnectMinMillis < 1 || reconnectMaxMillis < reconnectMinMillis) {
            throw new IllegalArgumentException("reconnectMinMillis " + reconnectMinMillis
                    + " must be 1 or more, reconnectMaxMillis " + reconnectMaxMillis + " not less than it");
        }
    }
}
