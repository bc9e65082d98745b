package dev.gramme.protocol.erasure;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.testing.Markers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Writes and removes markers in all kinds of bucket, and remembers when each was removed. */
final class MarkerClient {
    /** By key, the label of the marker that it must have. */
    final Map<Key, String> live = new TreeMap<>();

    private final MiniCluster planes;
    private final Markers markers;
    private final Random random;
    private final LongConsumer sleep;
    private final List<String> buckets = new ArrayList<>(List.of("lww", "merge", "strong"));
    private final Map<String, Long> removedMillis = new TreeMap<>();
    private int writes;

    /** @param otherBuckets last-write-wins buckets that the caller creates */
    MarkerClient(MiniCluster planes, Markers markers, Random random, LongConsumer sleep, List<String> otherBuckets) {
        this.planes = planes;
        this.markers = markers;
        this.random = random;
        this.sleep = sleep;
        buckets.addAll(otherBuckets);
        planes.bucket("lww", ConflictPolicy.LAST_WRITE_WINS);
        planes.bucket("merge", ConflictPolicy.MERGE);
        planes.bucket("strong", ConflictPolicy.STRONG);
    }

    boolean isRemovedBefore(String label, long millis) {
        return removedMillis.getOrDefault(label, Long.MAX_VALUE) < millis;
    }

    /** Replaces a key's marker, or removes it. Each key is written by one client, which waits for its answer. */
    void write(NodeId at) {
        String bucket = buckets.get(random.nextInt(buckets.size()));
        if (random.nextInt(8) == 0) {
            deleteName(at);
            return;
        }
        Key key = Key.of(bucket, "key " + random.nextInt(4));
        String label = key + ", write " + ++writes;
        boolean isRemoval = random.nextInt(3) == 0;
        Bytes idempotencyKey = Bytes.utf8("write " + writes);
        String change = isRemoval
                ? "{\"remove\":[\"/a\"],\"set\":{\"/b\":1}}"
                : "{\"set\":{\"/a\":\"" + markers.of(label) + "\"}}";
        Content whole = isRemoval
                ? Content.delete()
                : Content.value(Bytes.utf8("{\"a\":\"" + markers.of(label) + "\"}"), "application/json");
        Action action = bucket.equals("merge")
                ? Change.patch(Bytes.utf8(change)).asPatch(idempotencyKey)
                : new Action.Put(whole.withIdempotencyKey(idempotencyKey));
        PutCommand command =
                new PutCommand(key, CausalContext.EMPTY, 0, action, MiniCluster.options(2, 2, true, 1_000));
        if (bucket.equals("strong")) {
            command = command.withMode(Preconditions.NONE);
        } else if (get(at, new GetCommand(key, command.options())) instanceof GetOutcome.Read read) {
            command = command.withSeen(read.versions().context());
        } else {
            return;
        }
        PutOutcome outcome = put(at, command);
        String replaced = outcome instanceof PutOutcome.Failed ? null : live.remove(key);
        if (outcome instanceof PutOutcome.Written) {
            Optional.ofNullable(replaced).ifPresent(gone -> removedMillis.put(gone, planes.wallMillis()));
            if (!isRemoval) {
                live.put(key, label);
            }
        }
    }

    /** Leaves a tombstone whose name is a marker. */
    private void deleteName(NodeId at) {
        String label = "name " + ++writes;
        Content delete = Content.delete().withIdempotencyKey(Bytes.utf8(label));
        Key key = Key.of("lww", markers.of(label));
        if (put(at, new PutCommand(key, CausalContext.EMPTY, 0, delete, MiniCluster.options(2, 2, false, 1_000)))
                instanceof PutOutcome.Written) {
            removedMillis.put(label, planes.wallMillis());
        }
    }

    private PutOutcome put(NodeId at, PutCommand command) {
        long request = planes.send(at, command);
        for (int i = 0; i < 300 && !planes.puts.containsKey(request); i++) {
            sleep.accept(5);
        }
        return planes.puts.get(request);
    }

    private GetOutcome get(NodeId at, GetCommand command) {
        long request = planes.send(at, command);
        sleep.accept(command.options().timeoutMillis() + 10);
        return planes.gets.get(request);
    }
}
