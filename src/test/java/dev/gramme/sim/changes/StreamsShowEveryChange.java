package dev.gramme.sim.changes;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.message.Shard;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks what the readers of one stream get:
 *
 * <ul>
 *   <li>A position always has the same event, and is never gone.
 *   <li>An event of a stream of keys shows each write that a majority had acknowledged before the reader asked.
 *   <li>In a history, the events of a key form a chain, which has each acknowledged write.
 *   <li>A copy that is made from the events ends equal to the bucket.
 *   <li>An ended history has each write that was acknowledged before its end, and all its shards close.
 *   <li>An ended stream of keys shows the last state of each key whose writes were all acknowledged before its end.
 *   <li>After the loss of a head, only this holds: a reader misses no write without being told.
 * </ul>
 *
 * <p>Events expire if most clocks jump ahead by a day. That excuses only what a reader has then had to skip.
 */
public final class StreamsShowEveryChange {
    private static final long LIMIT_NANOS = 40 * Timeline.SECOND;

    /** Nodes may serve a lost head for some seconds, but then a reader that begins again must get through. */
    private static final int MAX_REFUSALS = 20;

    private static final int MAX_READS = 50;

    private record Acknowledged(Dot dot, Bytes name, boolean isStrict, boolean isDelete, long sentNanos, long nanos) {}

    private record Seen(Key key, Object change) {}

    /** Writes that were sent up to this time may be missing from a shard's events. */
    private record Gap(long untilNanos, Excuse excuse) {}

    private final SimCluster cluster;
    private final String bucket;
    private final boolean isStrong;
    private final boolean isHistory;
    private final int shardCount;

    private final SortedMap<Key, List<Acknowledged>> writes = new TreeMap<>();

    /** How many writes of each key were sent, acknowledged or not. */
    private final Map<Key, Integer> sentWrites = new HashMap<>();

    private final Map<Position, Seen> seen = new HashMap<>();
    private final Map<Key, GetOutcome.Read> copy = new HashMap<>();
    private final Map<Key, Version> endOfChain = new HashMap<>();
    private final Set<Bytes> inChains = new HashSet<>();
    private final List<String> findings = new ArrayList<>();
    private final List<Shard> shards = new ArrayList<>();
    private final Set<Shard> closed = new HashSet<>();

    /** The keys whose copies differed in the latest comparison, with an excuse. */
    private final Map<Key, Excuse> excusedCopies = new HashMap<>();

    /** The keys of the final comparison: those for which neither they nor their shards have lost votes. */
    private final Set<Key> compared = new TreeSet<>();

    /** The writes that a history lacked in the latest comparison, because its shard had lost their events. */
    private final Map<Acknowledged, Excuse> excusedWrites = new HashMap<>();

    /** By the number of a shard. */
    private final Map<Integer, Gap> gaps = new HashMap<>();

    /** The keys that have had no event since their reader skipped expired ones. */
    private final Map<Key, Excuse> skippedKeys = new HashMap<>();

    /** When a shard's reader asked for the position {@code now}. It needs no page that was copied earlier. */
    private final Map<Shard, Long> resumedNanos = new HashMap<>();

    private final Backlog backlog = new Backlog();

    /** When the final wait began, or a reader last made progress through the backlog. */
    private long progressNanos;

    private int shardsToClose;
    private long endNanos = Long.MAX_VALUE;
    private boolean isHeadLost;
    private int refusals;

    StreamsShowEveryChange(SimCluster cluster, ConflictPolicy policy, ChangeStream stream) {
        this.cluster = cluster;
        this.bucket = Bucket.streamed(policy);
        this.isStrong = policy == ConflictPolicy.STRONG;
        this.isHistory = stream.isHistory();
        this.shardCount = stream.shards();
    }

    void follows(Shard shard) {
        shards.add(shard);
    }

    void sent(Key key) {
        writes.putIfAbsent(key, new ArrayList<>());
        sentWrites.merge(key, 1, Integer::sum);
    }

    void acknowledged(PutCommand put, Dot dot, long sentNanos) {
        writesOf(put.key())
                .add(new Acknowledged(
                        dot,
                        put.action().idempotencyKey(),
                        put.options().strict(),
                        Actions.isDelete(put),
                        sentNanos,
                        cluster.timeline().nowNanos()));
    }

    private List<Acknowledged> writesOf(Key key) {
        return Objects.requireNonNull(writes.get(key));
    }

    void headIsLost() {
        isHeadLost = true;
    }

    /** The shard's readers have been told of the loss, or nothing can tell them ({@code changes.md}). */
    void excuseWritesSoFar(Shard shard) {
        gaps.put(shard.number(), new Gap(cluster.timeline().nowNanos(), Excuse.COPIES_LOST));
    }

    void streamEnds(int count) {
        shardsToClose = count;
        endNanos = Math.min(endNanos, cluster.timeline().nowNanos());
    }

    void reachedEnd(Shard shard) {
        closed.add(shard);
    }

    /** A reader has asked for the start of its shard, which lies behind the pages that seem a day old. */
    void began(Position start) {
        resumedNanos.remove(start.shard());
        if (start.page() > 1 && excuseForExpirySince(0) instanceof Excuse excuse) {
            skipExpired(start.shard(), excuse);
        }
    }

    /** A reader whose position had expired has asked for the position {@code now}. */
    void resumed(Shard shard, long askedNanos) {
        skipExpired(shard, Objects.requireNonNull(excuseForExpiry(shard)));
        resumedNanos.put(shard, askedNanos);
    }

    private void skipExpired(Shard shard, Excuse excuse) {
        gaps.put(shard.number(), new Gap(cluster.timeline().nowNanos(), excuse));
        writes.keySet().stream()
                .filter(key -> shardOf(key) == shard.number())
                .forEach(key -> skippedKeys.put(key, excuse));
    }

    /** Returns why a page that the shard's reader needs, or the whole ended stream, may have expired. */
    private @Nullable Excuse excuseForExpiry(Shard shard) {
        return excuseForExpirySince(Math.min(resumedNanos.getOrDefault(shard, 0L), endNanos));
    }

    private @Nullable Excuse excuseForExpirySince(long nanos) {
        return cluster.history()
                .times()
                .excuseForExpiry(
                        ChangeStream.KEPT_SECONDS * 1_000L,
                        nanos,
                        cluster.timeline().nowNanos());
    }

    /** Returns whether the position may have expired. */
    boolean gone(Shard shard, ChangesOutcome.Gone gone) {
        if (excuseForExpiry(shard) instanceof Excuse excuse) {
            cluster.history().tally().excused(getClass(), excuse);
            skipExpired(shard, excuse);
            if (shardsToClose > 0 && excuseForExpirySince(endNanos) != null) {
                // The bucket may no longer list the ended stream, and then nobody can read its last page.
                closed.add(shard);
            }
            return true;
        }
        if (isHeadLost && ++refusals <= MAX_REFUSALS) {
            excuseWritesSoFar(shard);
        } else if (judges(key -> isPageOf(shard, key))) {
            findings.add("a reader was told that " + gone.detail());
        }
        return false;
    }

    void received(ChangesOutcome.Event event, long askedNanos) {
        GetOutcome.Read value = Objects.requireNonNull(event.value());
        copy.put(event.key(), value);
        Excuse skipped = skippedKeys.remove(event.key());
        if (backlog.countDelivery(event.at())) {
            progressNanos = cluster.timeline().nowNanos();
        }
        // The value is read from the bucket, so the votes of the shard do not matter to it.
        if (!isStrong) {
            checkValue(event, value, askedNanos);
        }
        if (!judges(key -> isPageOf(event.at().shard(), key))) {
            return;
        }
        Seen now = new Seen(event.key(), Objects.requireNonNullElse(event.change(), ""));
        Seen before = seen.putIfAbsent(event.at(), now);
        if (before != null && !before.equals(now)) {
            findings.add(event.at().text() + " had " + before + ", and now has " + now);
        } else if (before == null && event.change() instanceof ValueChange change && judges(event.key()::equals)) {
            extendChain(event.key(), change, skipped);
        }
    }

    private void checkValue(ChangesOutcome.Event event, GetOutcome.Read value, long askedNanos) {
        for (Acknowledged write : writesOf(event.key())) {
            if (write.isStrict
                    && write.nanos < askedNanos
                    && cluster.history()
                            .tally()
                            .judges(
                                    getClass(),
                                    cluster.history()
                                            .losses()
                                            .excuseForMissing(
                                                    Holdings.withVersion(event.key(), write.dot),
                                                    copiesOf(write),
                                                    write.sentNanos,
                                                    write.nanos,
                                                    Long.MAX_VALUE))
                    && !value.replicaState()
                            .context()
                            .join(cluster.history().purgedStates().context(event.key()))
                            .covers(write.dot)) {
                findings.add(event + " lacks " + write);
            }
        }
    }

    /** @param skipped why the reader may have missed the key's previous change */
    private void extendChain(Key key, ValueChange change, @Nullable Excuse skipped) {
        Version last = endOfChain.put(key, change.after());
        boolean wasEmpty = last == null || last.content().tombstone();
        boolean follows = wasEmpty
                ? change.before().content().tombstone()
                : change.before().equals(last);
        if (!follows && skipped != null) {
            cluster.history().tally().excused(getClass(), skipped);
        } else if (!follows && !isHeadLost) {
            findings.add("in the history of " + key + ", " + change + " follows " + last);
        }
        inChains.add(change.after().content().idempotencyKey());
    }

    /** The order of a stream is kept in strong keys. */
    private boolean judges(Predicate<Key> needed) {
        return cluster.history()
                .tally()
                .judges(getClass(), cluster.history().losses().excuseForStrongKeys(needed));
    }

    private int shardOf(Key key) {
        return cluster.partitionOf(key) % shardCount;
    }

    private boolean isOfShardOf(Key written, Key page) {
        int number = shardOf(written);
        return shards.stream().anyMatch(shard -> shard.number() == number && isPageOf(shard, page));
    }

    /** Whether the key is the shard's head, or the copy of one of its pages. */
    static boolean isPageOf(Shard shard, Key key) {
        return key.bucket().equals(ChangeStream.PAGES)
                && (key.fullName().key().text() + '/')
                        .startsWith(shard.head().fullName().key().text() + '/');
    }

    private int copiesOf(Acknowledged write) {
        return write.isStrict ? cluster.scenario().replicas() / 2 + 1 : 1;
    }

    private boolean mustSurvive(Acknowledged write) {
        return cluster.history()
                        .losses()
                        .excuseForMissing(copiesOf(write), write.sentNanos, write.nanos, Long.MAX_VALUE)
                == null;
    }

    /** Counts the nodes that have ever owned the key, and have lost data since that time. */
    private long lostOwnersSince(Key key, long nanos) {
        return cluster.rings()
                .since(0)
                .flatMap(ring -> ring.owners(cluster.partitionOf(key)).stream())
                .distinct()
                .filter(owner -> Stream.of(Losses.Kind.SILENT, Losses.Kind.WIPED_DISK, Losses.Kind.REMOVED)
                        .anyMatch(loss -> cluster.history().losses().hasHad(owner, loss, nanos)))
                .count();
    }

    /** Runs the healed cluster until the copy equals the bucket, or the time is up. Reading the backlog renews it. */
    List<String> await() {
        for (Key key : writes.keySet()) {
            if (judges(any -> any.equals(key) || isOfShardOf(key, any))) {
                compared.add(key);
            }
        }
        backlog.measure(cluster, shards);
        progressNanos = cluster.timeline().nowNanos();
        List<String> differences;
        do {
            differences = differences();
        } while (!differences.isEmpty()
                && findings.isEmpty()
                && cluster.timeline().nowNanos() < progressNanos + LIMIT_NANOS);
        findings.addAll(differences);
        excusedCopies.values().forEach(excuse -> cluster.history().tally().excused(getClass(), excuse));
        excusedWrites.values().forEach(excuse -> cluster.history().tally().excused(getClass(), excuse));
        return findings;
    }

    /** Reads every key. Short queues get one read at a time, and may still refuse it. */
    private Map<Key, GetOutcome> readBucket() {
        Map<Key, GetOutcome> bucket = new HashMap<>();
        long deadlineNanos = cluster.timeline().nowNanos() + 3 * LIMIT_NANOS;
        int majority = cluster.rings().settled().owners(0).size() / 2 + 1;
        for (Key key : compared) {
            GetCommand get = new GetCommand(key, RequestOptions.STRICT.withR(majority));
            for (int attempt = 0;
                    attempt == 0 || (attempt < MAX_READS && bucket.get(key) instanceof GetOutcome.Failed);
                    attempt++) {
                bucket.remove(key);
                cluster.serving().getFirst().get(get, outcome -> bucket.put(key, outcome));
                do {
                    advance(10 * Timeline.MILLI);
                } while (cluster.scenario().has(Feature.TINY_QUEUES)
                        && !bucket.containsKey(key)
                        && cluster.timeline().nowNanos() < deadlineNanos);
            }
        }
        for (int seconds = 0; seconds == 0 || (seconds < 6 && bucket.size() < compared.size()); seconds++) {
            advance(Timeline.SECOND);
        }
        return bucket;
    }

    private List<String> differences() {
        Map<Key, GetOutcome> bucket = readBucket();
        List<String> differences = new ArrayList<>();
        excusedCopies.clear();
        excusedWrites.clear();
        if (closed.size() != shardsToClose && judges(key -> shards.stream().anyMatch(shard -> isPageOf(shard, key)))) {
            differences.add(closed.size() + " shards are closed, instead of " + shardsToClose);
        }
        for (Key key : compared) {
            if (bucket.get(key) instanceof GetOutcome.Read read) {
                compare(key, read, differences);
            } else {
                differences.add(key + " can't be read: " + bucket.get(key));
            }
        }
        return differences;
    }

    private void compare(Key key, GetOutcome.Read read, List<String> differences) {
        GetOutcome.Read copied = copy.getOrDefault(key, new GetOutcome.Read(VersionSet.EMPTY, 0, null, 0));
        if (key.bucket().equals(Bucket.streamed(ConflictPolicy.MERGE))) {
            // One of two concurrent versions may have expired since the event.
            VersionSet shown = DocumentState.resolve(copied.replicaState(), ConflictPolicy.MERGE, read.atMillis());
            copied = new GetOutcome.Read(shown, read.atMillis(), null, 0, copied.replicaState(), PurgeFence.NONE);
        }
        boolean hasAllWrites = !isHeadLost && (shardsToClose == 0 || wasWrittenOnlyBeforeEnd(key));
        if (hasAllWrites && !contents(copied).equals(contents(read))) {
            if (skippedKeys.get(key) instanceof Excuse skipped) {
                excusedCopies.put(key, skipped);
            } else if (isExcused(key, copied, read)) {
                excusedCopies.put(key, Excuse.COPIES_LOST);
            } else if (shardsToClose > 0 && mayBeDatedAfterEnd(key)) {
                excusedCopies.put(key, Excuse.ORDERED_BY_CLOCKS);
            } else {
                differences.add(
                        "the copy of " + key + " has " + copied.versions() + ", and the bucket " + read.versions());
            }
        }
        for (Acknowledged write : writesOf(key)) {
            if (isHistory && write.nanos < endNanos && !write.isDelete && !inChains.contains(write.name)) {
                if (gaps.get(shardOf(key)) instanceof Gap gap && write.sentNanos <= gap.untilNanos) {
                    excusedWrites.put(write, gap.excuse);
                } else {
                    differences.add("the history of " + key + " lacks " + write);
                }
            }
        }
        if (UnsentChanges.areIn(cluster.mergedState(key))) {
            differences.add(key + " still has unsent changes");
        }
    }

    /** A history is compared write by write instead. While 0.9 may run, a stream of keys ends as in that release. */
    private boolean wasWrittenOnlyBeforeEnd(Key key) {
        long before =
                writesOf(key).stream().filter(write -> write.nanos < endNanos).count();
        return !isHistory
                && !cluster.scenario().has(Fault.ROLLING_UPGRADE)
                && before == sentWrites.getOrDefault(key, 0);
    }

    private boolean mayBeDatedAfterEnd(Key key) {
        long nowNanos = cluster.timeline().nowNanos();
        return writesOf(key).stream()
                .anyMatch(write ->
                        cluster.history().times().mayReorder(endNanos - write.nanos, write.sentNanos, nowNanos));
    }

    /** Only a history tells of expiries. Otherwise a value that expires at all is left out, on both sides. */
    private List<Content> contents(GetOutcome.Read read) {
        return read.versions().values().stream()
                .map(Version::content)
                .filter(content -> isHistory || content.expiresMillis() == 0)
                .toList();
    }

    /** An event may show a write that is lost afterwards, and two lost owners may lose all notices of a write. */
    private boolean isExcused(Key key, GetOutcome.Read copied, GetOutcome.Read read) {
        if (isHistory) {
            return false;
        }
        long writtenNanos = writesOf(key).isEmpty() ? 0 : writesOf(key).getLast().sentNanos;
        return lostOwnersSince(key, writtenNanos) >= 2
                || (!isStrong
                        && copied.replicaState().siblings().stream()
                                .map(Version::dot)
                                .filter(dot -> !read.replicaState().context().covers(dot))
                                .anyMatch(dot -> writesOf(key).stream()
                                        .noneMatch(write -> write.dot.equals(dot) && mustSurvive(write))));
    }

    private void advance(long nanos) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + nanos);
    }
}
