package dev.gramme.protocol.transfer;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.message.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys in which a departing owner differs from this node, while most owners of their partition depart. Those
 * may have answered the reader of a change stream without a write whose hints were lost, and no repair will reach them
 * any more. If the new owners have the write already, or copy it from their first source, nothing else makes the stream
 * report the key again.
 */
public final class DepartingSources {
    private static final int PAGE_BYTES = 256 << 10;

    /** Port: the change streams. */
    public interface Listener {
        /** Writes its notices to the log within this event. */
        void differ(int partition, List<Message.KeyState> own, EventContext event);
    }

    /**
     * @param offers the source's digests up to {@code end}
     * @param end the last key that was compared; null for the end of the partition
     */
    record Compared(List<Message.KeyState> offers, @Nullable Key end) {}

    private final OwnedStates store;
    private final Listener listener;

    DepartingSources(OwnedStates store, Listener listener) {
        this.store = store;
        this.listener = listener;
    }

    /**
     * Whether this source must list all its digests for {@link #compare}. Unless the owners regroup, each has a
     * successor, which lacks what it lacks, and sends a notice when it is repaired.
     */
    static boolean mustList(NodeId source, int partition, ClusterState cluster) {
        Topology topology = cluster.view().topology();
        return topology.losesMostOwners(partition)
                && topology.regroups(partition)
                && !topology.latest().owns(source, partition)
                && cluster.buckets().list(Catalogue.Kind.STREAMED).stream()
                        .anyMatch(
                                bucket -> bucket.latestStream() instanceof ChangeStream stream && !stream.isHistory());
    }

    /**
     * Compares a page of the source's digests with the keys here, or only its beginning if those fill a page sooner.
     *
     * @param after the key that precedes the page; null for the first one
     * @return null if this node's store can't be read
     */
    @Nullable
    Compared compare(int partition, @Nullable Key after, Message.StatesPage page, EventContext event) {
        Key last = page.complete() ? null : page.entries().getLast().key();
        OwnedStates.Page before = store.page(partition, after, /* until= */ last, PAGE_BYTES);
        if (before == null) {
            return null;
        }
        // The range excludes the page's last key.
        OwnedStates.Page atLast =
                store.pageOf(partition, before.complete() && last != null ? List.of(last) : List.of(), PAGE_BYTES);
        if (atLast == null) {
            return null;
        }
        Key end = before.complete() ? last : before.entries().getLast().key();
        List<Message.KeyState> offers = page.entries().stream()
                .filter(offer -> end == null || offer.key().compareTo(end) <= 0)
                .toList();
        Map<Key, Long> digests = new HashMap<>();
        offers.forEach(offer -> digests.put(offer.key(), offer.digest()));
        listener.differ(
                partition,
                Stream.concat(before.entries().stream(), atLast.entries().stream())
                        .filter(own -> !Long.valueOf(own.digest()).equals(digests.get(own.key())))
                        .toList(),
                event);
        return new Compared(offers, end);
    }
}
