package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The incoming half of an anti-entropy {@link Exchange}, in which this node compares a partition with another owner,
 * the peer. It keeps the keys whose states (stored versions) must be fetched from the peer, and merges the pages that
 * arrive. {@link RepairWrites} is the outgoing half.
 *
 * <p>A key passes through three stages. {@link DifferenceSearch} {@linkplain #add adds} it. Its state arrives and is
 * {@linkplain #merge merged}. Once that is durable, the result is {@linkplain #queueWritesBack sent back} if it differs
 * from what the peer holds.
 */
final class RepairFetches {
    private final int partition;
    private final OwnedStates ownedStates;
    private final AwaitedWrites ownWrites;

    /** Keys whose states must be fetched, in the order in which they must be requested. */
    private final SortedMap<Key, LeafComparison.Differing> toFetch = new TreeMap<>();

    /** Keys whose states were merged and may not be durable yet. */
    private final Map<Key, LeafComparison.Differing> fetched = new LinkedHashMap<>();

    private long receivedKeys;
    private long repairedKeys;

    /** @param ownWrites receives the writes of the merged states */
    RepairFetches(int partition, OwnedStates ownedStates, AwaitedWrites ownWrites) {
        this.partition = partition;
        this.ownedStates = ownedStates;
        this.ownWrites = ownWrites;
    }

    /** Adds a key that the peer holds in another state, or that only the peer holds. */
    void add(LeafComparison.Differing differing) {
        toFetch.put(differing.key(), differing);
    }

    /** The number of keys that are still to be fetched. */
    int remaining() {
        return toFetch.size();
    }

    /** The number of {@linkplain #remaining remaining} keys of which this node holds nothing. */
    long remainingAbsentHere() {
        return toFetch.values().stream()
                .filter(differing -> differing.ours() == 0)
                .count();
    }

    List<Key> nextKeys(int maxKeys) {
        return toFetch.keySet().stream().limit(maxKeys).toList();
    }

    /** The number of states that were merged. */
    long receivedKeys() {
        return receivedKeys;
    }

    /** The number of keys for which this node has stored something new. */
    long repairedKeys() {
        return repairedKeys;
    }

    /** Merges a page of the peer's states. Returns null if the exchange can continue, else why it can't. */
    @Nullable
    ExchangeStatus merge(Message.StatesPage page, EventContext event) {
        if (page.status() != ReplicaStatus.OK) {
            return ExchangeStatus.of(page.status());
        }
        PurgeFences purgeFences = event.cluster().purgeFences();
        // The page names the peer's last purge, which this node may have missed.
        purgeFences.observe(partition, PurgeFence.NONE, page.purgedFence());
        if (page.fence().isOlderThan(purgeFences.purgedFence(partition))) {
            // The peer has missed a purge, so its states could bring deleted values back. The next exchange tells it.
            event.out().count(MetricEvent.OUTDATED_REFUSED);
            return ExchangeStatus.REFUSED;
        }
        // Null means that the store can't be read. With a full disk nothing is merged.
        List<WriteId> pendingWrites =
                ownedStates.isWritable() ? ownedStates.merge(partition, page.entries(), event) : List.of();
        if (pendingWrites == null) {
            return ExchangeStatus.BROKEN;
        }
        if (!ownedStates.isWritable()) {
            return ExchangeStatus.FULL;
        }
        ownWrites.add(pendingWrites, event.out());
        receivedKeys += page.entries().size();
        return null;
    }

    /** Notes a merged page of whole leaves. Its keys were not compared, so all of them count as repaired. */
    void leavesMerged(Message.StatesPage page) {
        repairedKeys += page.entries().size();
    }

    /**
     * Notes a merged page that answers a request for {@code asked}. If a complete page omits a key, the peer no longer
     * has it, so it is not requested again.
     *
     * @return false if the page brought no progress, so that the request must be repeated
     */
    boolean keysMerged(List<Key> asked, Message.StatesPage page) {
        Set<Key> received = new HashSet<>();
        page.entries().forEach(entry -> received.add(entry.key()));
        for (Key key : asked) {
            LeafComparison.Differing differing = received.contains(key) || page.complete() ? toFetch.remove(key) : null;
            if (differing != null && received.contains(key)) {
                fetched.put(key, differing);
            }
        }
        return page.complete() || !received.isEmpty();
    }

    /** Whether merged keys wait for {@link #queueWritesBack}. */
    boolean hasMergedKeys() {
        return !fetched.isEmpty();
    }

    /**
     * Queues a write to the peer for each merged key whose state now differs from the peer's. Call this when the merges
     * are durable.
     *
     * @return false if a state can't be read
     */
    boolean queueWritesBack(RepairWrites repairWrites) {
        for (LeafComparison.Differing differing : fetched.values()) {
            VersionSet state = ownedStates.ownState(partition, differing.key());
            if (state == null) {
                return false;
            }
            // The comparison of the leaves uses 0 for a key that is absent.
            long digest = state.isEmpty() ? 0 : StateDigest.of(state);
            if (digest != differing.ours()) {
                repairedKeys++;
            }
            if (digest != differing.theirs()) {
                repairWrites.add(differing.key(), differing.theirs());
            }
        }
        fetched.clear();
        return true;
    }
}
