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
import dev.gramme.protocol.replica.StrayWrites;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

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

    private final SimCluster cluster;
    private final List<String> findings = new ArrayList<>();
    private final SortedMap<Dot, Key> writtenAlone = new TreeMap<>();
    private final SortedMap<Key, Dot> agreed = new TreeMap<>();

    /** The versions that a reader of the streams has of each key. */
    private final SortedMap<Key, List<Dot>> followed = new TreeMap<>();

    MissedBucketsKeepPromises(SimCluster cluster) {
        this.cluster = cluster;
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
        if (outcome instanceof PutOutcome.Written || outcome instanceof GetOutcome.Read) {
            add("a member that does not know the strong bucket answered " + outcome);
        }
    }

    /** Call it when the cluster has converged. */
    public List<String> check() {
        if (writtenAlone.isEmpty() || agreed.isEmpty()) {
            add("one side of the network partition acknowledged no write");
        }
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
        writtenAlone.forEach((dot, key) -> {
            Key copy = StrayWrites.keyOfCopy(key, dot, cluster.rings().settled());
            if (!published.contains(dot) && storedDots(copy).isEmpty()) {
                add("the write " + dot + " to " + key + " is neither in the stream nor saved");
            }
        });
        followed.forEach((key, dots) -> {
            if (!storedDots(key).equals(dots)) {
                add(key + " has " + storedDots(key) + ", but a reader of its stream has " + dots);
            }
        });
        agreed.forEach((key, dot) -> {
            if (!storedDots(key).equals(List.of(dot))) {
                add(key + " has " + storedDots(key) + " in place of the agreed " + dot);
            }
        });
        return findings;
    }

    private List<Dot> storedDots(Key key) {
        return dotsIn(cluster.mergedState(key));
    }

    private static List<Dot> dotsIn(VersionSet state) {
        return state.values().stream().map(Version::dot).toList();
    }

    private List<ChangesOutcome.Event> eventsOf(String bucket) {
        ChangeStream stream = Objects.requireNonNull(cluster.nodes().getFirst().buckets().get(bucket).stream());
        Position position = Position.first(new Shard(bucket, stream.id(), 0));
        List<ChangesOutcome.Event> events = new ArrayList<>();
        while (read(position) instanceof ChangesOutcome.Found found
                && !found.next().equals(position)) {
            events.addAll(found.events());
            position = found.next();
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
