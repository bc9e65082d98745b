package dev.gramme.protocol.link;

import dev.gramme.protocol.message.BulkPiece;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TreeReply;

/**
 * The priority classes of the messages that wait for the connection to one node ({@link SendQueue}), the most urgent
 * first. The connection sends <i>frames</i>, which it fills from the lanes in this order. Each lane is a queue of its
 * own, so a small message overtakes the large ones. The fragments of a large message name their lane by its ordinal, so
 * the order of the constants is part of the wire format.
 */
enum Lane {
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

    static final int MAX_SMALL_BYTES = 8 << 10;
    static final int MAX_MEDIUM_BYTES = 128 << 10;

    /**
     * Prevents starvation: once this many frames in a row have taken nothing from the waiting lane, it goes first. 0
     * for the urgent lanes, which need no such help.
     */
    final int maxSkips;

    Lane(int maxSkips) {
        this.maxSkips = maxSkips;
    }

    static Lane of(Message message, int sizeBytes) {
        Lane bySize = sizeBytes <= MAX_SMALL_BYTES ? SMALL : sizeBytes <= MAX_MEDIUM_BYTES ? MEDIUM : LARGE;
        return switch (message) {
            case Message.Control m -> MEMBERS;
            case Message.Load m -> bySize;
            case Message.StatesPage m -> TRANSFERS;
            case TreeReply m -> TRANSFERS;
            case BulkPiece m -> TRANSFERS;
            case ListRequest m -> bySize;
            case IntactRequest m -> bySize;
            case IndexRequest m -> bySize;
            case ShardMessage m -> bySize;
            case TransactionMessage m -> bySize;
            case Message.PartitionRequest m -> TRANSFERS;
            case Message.KeyReply m -> bySize;
            case Message.KeyRequest m -> bySize;
            case Message.Fragment m -> throw new IllegalArgumentException("only the queue makes fragments");
        };
    }

    /** Whether messages may wait here for long on a slow link. */
    boolean isBulk() {
        return maxSkips > 0;
    }
}
