package dev.gramme.sim.network;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one node from hearing about some buckets. Network faults do that too, but when they end, gossip mostly arrives
 * before a client's next request.
 */
public final class MissedNews {
    /** The messages that a node can miss. */
    public enum Kind {
        GOSSIP,
        /** The properties that come with the refusal of a request. */
        CORRECTIONS,
        PLAIN_WRITES
    }

    private final Map<String, Set<Kind>> byPrefix = new TreeMap<>();
    private long missedBucketNanos = Long.MIN_VALUE;

    /** Replaces what the node misses of the buckets with this prefix. */
    public void set(String prefix, Set<Kind> missed) {
        byPrefix.put(prefix, missed);
    }

    public void end(String prefix) {
        byPrefix.remove(prefix);
    }

    /** Whether a message has arrived without some of its buckets since then. */
    public boolean hasMissedBucketSince(long nanos) {
        return missedBucketNanos >= nanos;
    }

    /** Returns what arrives of a message, if anything. */
    public @Nullable Message filter(Message message, long nowNanos) {
        if (byPrefix.isEmpty()) {
            return message;
        }
        return switch (message) {
            case Message.ReplicaPut m when misses(Kind.PLAIN_WRITES, m.key().bucket()) -> null;
            case Message.CataloguePage m -> without(Kind.CORRECTIONS, m, nowNanos);
            case Message.Sync m
            when m.buckets() != null ->
                new Message.Sync(
                        m.cluster(),
                        m.partitions(),
                        m.replicas(),
                        m.lineage(),
                        m.answersToFollow(),
                        m.gossip(),
                        m.ring(),
                        without(Kind.GOSSIP, m.buckets(), nowNanos),
                        m.accessKeys(),
                        m.identityReport());
            default -> message;
        };
    }

    private Message.CataloguePage without(Kind kind, Message.CataloguePage page, long nowNanos) {
        List<BucketProperties> kept = page.buckets().stream()
                .filter(each -> !misses(kind, each.bucket()))
                .toList();
        if (kept.size() < page.buckets().size()) {
            missedBucketNanos = nowNanos;
        }
        // Digests alone ask for a page, so two nodes would go on asking each other while the news is withheld.
        boolean isEmptied = kept.isEmpty() && !page.buckets().isEmpty();
        return new Message.CataloguePage(kept, isEmptied ? List.of() : page.segments());
    }

    private boolean misses(Kind kind, String bucket) {
        return byPrefix.entrySet().stream()
                .anyMatch(each ->
                        bucket.startsWith(each.getKey()) && each.getValue().contains(kind));
    }
}
