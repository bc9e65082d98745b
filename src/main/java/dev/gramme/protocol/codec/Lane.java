package dev.gramme.protocol.codec;

/**
 * The priority classes of the messages that wait for the connection to one node ({@code SendQueue}), the most urgent
 * first. The connection sends <i>frames</i>, which it fills from the lanes in this order. Each lane is a queue of its
 * own, so a small message overtakes the large ones. The fragments of a large message name their lane by its ordinal, so
 * the order of the constants is part of the wire format.
 */
public enum Lane {
    /**
     * Gossip and other messages about the cluster itself. A ping that waits behind data makes a busy node look dead.
     */
    MEMBERS(0),
    /** Requests and replies about keys, for which clients wait. */
    SMALL(0),
    MEDIUM(1),
    LARGE(3),
    /** Transfers of partitions to new owners, anti-entropy and purges of tombstones. No client waits for them. */
    TRANSFERS(7);

    /**
     * In a {@link MessageType}: {@link #SMALL}, {@link #MEDIUM} or {@link #LARGE}, by the size of each message. It is
     * only an alias, which {@link #forSize} resolves.
     */
    static final Lane BY_SIZE = SMALL;

    private static final int MAX_SMALL_BYTES = 8 << 10;
    private static final int MAX_MEDIUM_BYTES = 128 << 10;

    /**
     * Prevents starvation: once this many frames in a row have taken nothing from the waiting lane, it goes first. 0
     * for the urgent lanes, which need no such help.
     */
    public final int maxSkips;

    Lane(int maxSkips) {
        this.maxSkips = maxSkips;
    }

    Lane forSize(int sizeBytes) {
        if (this != BY_SIZE) {
            return this;
        }
        return sizeBytes <= MAX_SMALL_BYTES ? SMALL : sizeBytes <= MAX_MEDIUM_BYTES ? MEDIUM : LARGE;
    }

    /**
     * Whether messages may wait here for long on a slow link. The send queue splits only these into fragments, so that
     * urgent messages can pass, and does not queue a retry of one that is still waiting.
     */
    public boolean isBulk() {
        return maxSkips > 0;
    }
}
