package dev.gramme.sim.history;

import dev.gramme.model.document.crdt.StoredChanges;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.ResentWrites;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks which writes the replicas of one key had room for under the seed's limits, going by the states that they have
 * stored. {@link Forgetting} decides from that which write may have acted twice.
 */
final class KeyMemory {
    /**
     * A version, as its coordinator stored it.
     *
     * @param before what that node had as an owner; it may also have had later writes that were still on their way to
     *     its disk
     * @param received the context of the key at that node
     * @param forgottenTime up to which some replica had pushed out replaced writes by then
     */
    record Birth(
            Version version,
            VersionSet before,
            CausalContext received,
            ResentWrites resent,
            long atNanos,
            long forgottenTime) {
        boolean isResent(Dot copy) {
            return resent.entries().stream()
                    .anyMatch(entry -> entry.write().dot().equals(copy));
        }
    }

    /** One node's application of a write, with the first version that shows it. */
    record Copy(Dot dot, long time, Birth birth) {
        boolean isResent() {
            return birth.isResent(dot);
        }
    }

    /** A node holds a version, and knows that another version of the same write was replaced. */
    private record Meeting(NodeId node, Dot held, Dot replaced) {}

    private final Map<Dot, Birth> births = new LinkedHashMap<>();
    /** The documents from which an erasure has dropped old changes, with the time when each was first stored. */
    private final Map<Version, Long> revisions = new LinkedHashMap<>();

    private final Map<Bytes, List<Birth>> byIdempotencyKey = new HashMap<>();
    private final Map<Dot, StoredChanges> logs = new HashMap<>();
    private final Set<Meeting> meetings = new HashSet<>();
    private final Map<Dot, Long> forgottenAtMeeting = new HashMap<>();
    /** By simulated time: the hybrid logical time before which some replica had no room for resent writes. */
    private final NavigableMap<Long, Long> evictions = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    private final Map<Long, SortedMap<Dot, Copy>> changesByKeyHash = new HashMap<>();
    /** The versions that {@link #changesByKeyHash} lacks. They are decoded only if a checker needs them. */
    private final List<Birth> unindexed = new ArrayList<>();

    private long forgottenTime;

    void stored(NodeId node, VersionSet before, VersionSet state, RetryWindow window, long nowNanos) {
        long dayAgo = state.latestTime() - HybridLogicalClock.firstOf(RetryWindow.DAY_MILLIS);
        forgottenTime =
                Math.max(forgottenTime, Math.max(dayAgo, state.replaced().forgottenTime(window.replacedWrites())));
        ResentWrites resent = state.replaced().resent();
        int oldest = resent.entries().size() - window.replacedWrites();
        long evictedTime = Math.max(
                dayAgo, oldest < 0 ? 0 : resent.entries().get(oldest).write().time());
        if (evictedTime > evictions.lastEntry().getValue()) {
            evictions.put(nowNanos, evictedTime);
        }
        for (Version sibling : state.siblings()) {
            if (!births.containsKey(sibling.dot())) {
                add(new Birth(sibling, before, state.context(), resent, nowNanos, forgottenTime));
            } else if (sibling.content().isOfDocument()
                    && sibling.time() > birthOf(sibling.dot()).version.time()) {
                revisions.putIfAbsent(sibling, nowNanos);
            }
            for (Birth twin : versionsOf(sibling.content().idempotencyKey())) {
                Dot dot = twin.version.dot();
                if (state.context().covers(dot)
                        && state.siblings().stream()
                                .noneMatch(held -> held.dot().equals(dot))
                        && meetings.add(new Meeting(node, sibling.dot(), dot))) {
                    forgottenAtMeeting.put(sibling.dot(), forgottenTime);
                }
            }
        }
    }

    private void add(Birth birth) {
        births.put(birth.version.dot(), birth);
        unindexed.add(birth);
        Bytes idempotencyKey = birth.version.content().idempotencyKey();
        if (!idempotencyKey.isEmpty()) {
            byIdempotencyKey
                    .computeIfAbsent(idempotencyKey, first -> new ArrayList<>(1))
                    .add(birth);
        }
    }

    Collection<Birth> births() {
        return births.values();
    }

    Birth birthOf(Dot version) {
        return Objects.requireNonNull(births.get(version));
    }

    List<Birth> versionsOf(Bytes idempotencyKey) {
        return byIdempotencyKey.getOrDefault(idempotencyKey, List.of());
    }

    /** Returns the logs of all versions and revisions that were stored by this time. */
    Stream<StoredChanges> logsUntil(long nanos) {
        return Stream.concat(
                births.values().stream().filter(birth -> birth.atNanos <= nanos).map(this::logOf),
                revisions.entrySet().stream()
                        .filter(revision -> revision.getValue() <= nanos)
                        .map(revision -> StoredChanges.of(revision.getKey())));
    }

    StoredChanges logOf(Birth birth) {
        return logOf(birth.version);
    }

    StoredChanges logOf(Version version) {
        return logs.computeIfAbsent(version.dot(), dot -> StoredChanges.of(version));
    }

    /** Returns the copies of a document's change, in the order of their dots. */
    List<Copy> copiesOf(String idempotencyKey) {
        for (Birth birth : unindexed) {
            for (ReplacedWrite change : logOf(birth).recent()) {
                changesByKeyHash
                        .computeIfAbsent(change.keyHash(), first -> new TreeMap<>())
                        .putIfAbsent(change.dot(), new Copy(change.dot(), change.time(), birth));
            }
        }
        unindexed.clear();
        long keyHash = ReplacedWrite.hash(Bytes.utf8(idempotencyKey));
        return List.copyOf(
                changesByKeyHash.getOrDefault(keyHash, new TreeMap<>()).values());
    }

    long forgottenTime() {
        return forgottenTime;
    }

    /** Returns the {@link #forgottenTime} of the moment when the last node could have dropped this version. */
    long forgottenTimeFor(Dot version) {
        return forgottenAtMeeting.getOrDefault(version, forgottenTime);
    }

    boolean mayHaveEvicted(long resentTime, long untilNanos) {
        return resentTime <= evictions.floorEntry(untilNanos).getValue();
    }
}
