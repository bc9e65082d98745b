package dev.gramme.sim.changes;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.replica.UnorderedWrites;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the buckets of {@link MissedBuckets}:
 *
 * <ul>
 *   <li>A member that takes the strong bucket for a plain one serves nothing of it at the default quorum.
 *   <li>Each write that it has acknowledged alone appears in the stream, or in the lost-and-found bucket.
 *   <li>No such write replaces an agreed value, and the history ends with each key's value.
 * </ul>
 */
public final class MissedBucketsKeepPromises {

    private static final int MAX_FAILED_READS = 20;

    private final SimCluster cluster;
    private final long beganNanos;
    private final List<String> findings = new ArrayList<>();
    private final SortedMap<Dot, Key> writtenAlone = new TreeMap<>();
    private final SortedMap<Key, Dot> agreed = new TreeMap<>();

    /** The versions that a reader of the streams has of each key. */
    private final SortedMap<Key, List<Dot>> followed = new TreeMap<>();

    MissedBucketsKeepPromises(SimCluster cluster) {
        this.cluster = cluster;
        this.beganNanos = cluster.timeline().nowNanos();
    }

    void add(String finding) {
        findings.add(finding);
    }

    void writtenAlone(Key key, Dot dot) {
        writtenAlone.put(dot, key);
        followed.put(key, List.of());
    }

    void streamBegan(Key key) {
        followed.put(key, storedDots(key));
    }

    void agreed(Key key, Dot dot) {
        agreed.put(key, dot);
    }

    void answeredUninformed(Object outcome) {
        cluster.history().tally().judged(getClass());
        if (outcome instanceof PutOutcome.Written || outcome instanceof GetOutcome.Read) {
            add("a member that does not know the strong bucket answered " + outcome);
        }
    }

    /** Call it when the cluster has converged. */
    public List<String> check() {

        if (!findings.isEmpty()) {
            return findings;
        }
        Set<Dot> published = new TreeSet<>();
        for (String bucket : List.of(Bucket.LATE_STRONG, Bucket.LATE_HISTORY, Bucket.LATE_PLAIN)) {
            for (ChangesOutcome.Event event : eventsOf(bucket)) {
                List<Dot> dots = dotsIn(Objects.requireNonNull(event.value()).versions());
                published.addAll(dots);
                followed.put(event.key(), dots);
            }
        }
        History history = cluster.history();
        Excuse ofOneCopy = history.losses().excuseForMissing(1, beganNanos, Long.MAX_VALUE, Long.MAX_VALUE);
        writtenAlone.forEach((dot, key) -> {
            Key copy = UnorderedWrites.keyOfCopy(key, dot, cluster.rings().settled());
            boolean hasSurvived = history.losses().hasSurvivor(copy, Holdings.withKey(copy));
            if (isBroken(published.contains(dot) || !storedDots(copy).isEmpty(), hasSurvived ? null : ofOneCopy)) {
                add("the write " + dot + " to " + key + " is neither in the stream nor saved");
            }
        });
        followed.forEach((key, dots) -> {
            if (isBroken(storedDots(key).equals(dots), Bucket.isStrong(key) ? excuseForVotes(key) : ofOneCopy)) {
                add(key + " has " + storedDots(key) + ", but a reader of its stream has " + dots);
            }
        });
        agreed.forEach((key, dot) -> {
            if (isBroken(storedDots(key).equals(List.of(dot)), history.losses().excuseForStrongKey(key))) {
                add(key + " has " + storedDots(key) + " in place of the agreed " + dot);
            }
        });
        return findings;
    }

    private @Nullable Excuse excuseForVotes(Key key) {
        Shard shard = shardOf(key.bucket());
        return cluster.history()
                .losses()
                .excuseForStrongKeys(any -> any.equals(key) || StreamsShowEveryChange.isPageOf(shard, any));
    }

    private boolean isBroken(boolean holds, @Nullable Excuse excuse) {
        return cluster.history().tally().judges(getClass(), holds ? null : excuse) && !holds;
    }

    private List<Dot> storedDots(Key key) {
        return dotsIn(cluster.mergedState(key));
    }

    private static List<Dot> dotsIn(VersionSet state) {
        return state.values().stream().map(Version::dot).toList();
    }

    private Shard shardOf(String bucket) {
        ChangeStream stream = Objects.requireNonNull(
                cluster.node(cluster.serving().getFirst().node()).buckets().get(bucket).stream());
        return new Shard(bucket, stream.id(), 0);
    }

    private List<ChangesOutcome.Event> eventsOf(String bucket) {
        Position position = Position.first(shardOf(bucket));
        List<ChangesOutcome.Event> events = new ArrayList<>();
        for (int failures = 0; failures < MAX_FAILED_READS; ) {
            if (!(read(position) instanceof ChangesOutcome.Found found)) {
                failures++;
            } else if (found.next().equals(position)) {
                break;
            } else {
                events.addAll(found.events());
                position = found.next();
            }
        }
        return events;
    }

    private ChangesOutcome read(Position from) {
        List<ChangesOutcome> answers = new ArrayList<>();
        cluster.serving()
                .getFirst()
                .streams()
                .read(new ChangeStreams.Query(from, ChangeStreams.MAX_LIMIT, 2_000, true), answers::add);
        while (answers.isEmpty()) {
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + 10 * Timeline.MILLI);
        }
        return answers.getFirst();
    }
}
