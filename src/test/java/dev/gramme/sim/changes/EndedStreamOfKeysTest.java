package dev.gramme.sim.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.Shard;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A write has reached one owner of three, and the reader's event has missed it. Then the stream ends. */
class EndedStreamOfKeysTest implements Tampering {
    private static final String BUCKET = Bucket.streamed(ConflictPolicy.SIBLINGS);
    private static final Key KEY = Key.of(BUCKET, "before");
    private static final NodeId READER = new NodeId("n1");
    private static final NodeId WRITER = new NodeId("n3");

    private final SimCluster cluster = SimCluster.ofThree(new Randomness(1), this);

    /** The number of values in the latest event of each key. */
    private final Map<Key, Integer> copy = new HashMap<>();

    private Position position;
    private boolean hasEnded;
    private boolean losesPuts;
    private boolean losesRepairs;
    private boolean losesHints;

    private void missWrite() {
        cluster.nodes().forEach(SimNode::start);
        advance(3);
        process(WRITER)
                .post(new ControlEvent.SetBucket(
                        1,
                        BucketProperties.builder(BUCKET).stream(new ChangeStream(false, 1, 0))
                                .build()));
        advance(5);
        long id = cluster.node(WRITER).buckets().get(BUCKET).stream().id();
        position = Position.first(new Shard(BUCKET, id, 0));

        losesPuts = true;
        losesRepairs = true;
        write(KEY);
        read();
        assertThat(copy).isEqualTo(Map.of(KEY, 0));
    }

    @Test
    void the_stream_stays_open_until_the_hints_are_delivered_and_then_shows_the_write() {
        missWrite();
        losesRepairs = false;
        endStream();
        assertThat(hasEnded).isFalse();

        losesPuts = false;
        readToEnd();
        assertThat(copy).isEqualTo(Map.of(KEY, 1));
    }

    @Test
    void a_write_whose_hints_are_lost_is_repaired_and_shown_before_the_end() {
        losesHints = true;
        missWrite();
        endStream();
        assertThat(hasEnded).isFalse();

        losesRepairs = false;
        readToEnd();
        assertThat(copy).isEqualTo(Map.of(KEY, 1));
    }

    @Test
    void a_member_that_is_down_does_not_keep_the_stream_open() {
        missWrite();
        cluster.node(new NodeId("n2")).crash();
        endStream();
        losesPuts = false;
        losesRepairs = false;

        readToEnd();
        assertThat(copy).isEqualTo(Map.of(KEY, 1));
    }

    @Test
    void a_write_after_the_end_is_not_shown_although_the_stream_is_still_open() {
        missWrite();
        endStream();
        losesPuts = false;
        write(Key.of(BUCKET, "after"));
        losesRepairs = false;

        readToEnd();
        assertThat(copy).containsOnlyKeys(KEY);
    }

    private void write(Key key) {
        Content value = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(key.name());
        process(WRITER)
                .put(new PutCommand(key, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT.withW(1)), any -> {});
        advance(6);
    }

    private void endStream() {
        process(WRITER)
                .post(new ControlEvent.SetBucket(
                        2, BucketProperties.defaults(BUCKET, 3), Set.of(BucketProperty.CHANGES)));
        advance(15);
        read();
    }

    private void readToEnd() {
        for (int i = 0; i < 20 && !hasEnded; i++) {
            read();
        }
        assertThat(hasEnded).isTrue();
    }

    private void read() {
        process(READER).streams().read(new ChangeStreams.Query(position, ChangeStreams.MAX_LIMIT, 0, true), outcome -> {
            ChangesOutcome.Found found = (ChangesOutcome.Found) outcome;
            found.events()
                    .forEach(event -> copy.put(
                            event.key(), event.value().versions().values().size()));
            position = found.next();
            hasEnded = found.isEnd();
        });
        advance(3);
    }

    private NodeProcess process(NodeId node) {
        return cluster.node(node).process();
    }

    private void advance(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }

    @Override
    public Event event(NodeId self, Event event) {
        return event instanceof DataEvent.Received(NodeId from, Message message) && isLost(message, self)
                ? new DataEvent.Tick()
                : event;
    }

    private boolean isLost(Message message, NodeId to) {
        return switch (message) {
            case Message.ReplicaPut put -> losesPuts && put.key().bucket().equals(BUCKET) && !to.equals(WRITER);
            case Message.ReplicaGet get ->
                losesPuts && get.key().bucket().equals(BUCKET) && to.equals(WRITER) && copy.isEmpty();
            default -> losesRepairs && message instanceof RepairRequest;
        };
    }

    @Override
    public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
        return effects.stream()
                .map(effect -> losesHints && effect instanceof DataEffect.Persist(WriteId id, List<Mutation> logEntry)
                        ? new DataEffect.Persist(
                                id,
                                logEntry.stream()
                                        .map(EndedStreamOfKeysTest::withoutHint)
                                        .toList())
                        : effect)
                .toList();
    }

    private static Mutation withoutHint(Mutation mutation) {
        return mutation instanceof Mutation.SetHint hint ? new Mutation.Barrier(hint.partition()) : mutation;
    }
}
