package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.client.FaultyClient;
import dev.gramme.protocol.core.client.StrongKeys;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A node that publishes and reads the only shard of a bucket. The test plays the owners. */
final class StreamNode implements ChangeStreams.Node {
    static final Shard SHARD = new Shard("b", 5, 0);

    final StrongKeys keys = new StrongKeys();
    final FaultyClient client = new FaultyClient(keys);
    final List<Message> sent = new ArrayList<>();
    final ChangeStream stream;
    ClusterView view = FiveNodes.without().view();
    ChangeStreams streams;
    Consumer<Consumer<Boolean>> comparison = then -> then.accept(true);

    private int runs;

    StreamNode(boolean isHistory) {
        stream = new ChangeStream(isHistory, 1, SHARD.stream());
        keys.buckets = Catalogue.EMPTY.with(BucketProperties.defaults("b", 3).withStream(stream));
        restart();
    }

    void restart() {
        streams = new ChangeStreams(SHARD.publisher(view), this, client, "run" + ++runs, ByteBudget.BASE_HEAP_BYTES);
    }

    Key write(String name, String value) {
        Key key = Key.of("b", name);
        Content content = Content.value(Bytes.utf8(value), "").withIdempotencyKey(Bytes.utf8(value));
        keys.apply(new PutCommand(key, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT));
        return key;
    }

    /** Returns whether the publisher has confirmed the notices. */
    boolean announce(Key... changed) {
        return announce(List.of(changed), 200);
    }

    boolean announce(List<Key> changed, int waitMillis) {
        sent.clear();
        streams.received(FiveNodes.OWNERS.getFirst(), new ShardMessage.Changed(1, SHARD, changed));
        keys.pass(waitMillis);
        assertThat(sent).filteredOn(Message.ReplicaPutReply.class::isInstance).hasSize(1);
        return sent.contains(new Message.ReplicaPutReply(1, ReplicaStatus.OK));
    }

    ChangesOutcome read(Position from) {
        List<ChangesOutcome> answers = new ArrayList<>();
        streams.read(new ChangeStreams.Query(from, 100, 0, true), answers::add);
        keys.pass(200);
        return answers.getFirst();
    }

    /** Reads on after a failure, as a client does. */
    List<String> readAll() {
        List<String> values = new ArrayList<>();
        Position position = Position.first(SHARD);
        for (int i = 0; i < 4; i++) {
            ChangesOutcome outcome = read(position);
            assertThat(outcome).isNotInstanceOf(ChangesOutcome.Gone.class);
            if (outcome instanceof ChangesOutcome.Found found) {
                found.events()
                        .forEach(event -> values.add(event.value().latestValue().text()));
                position = found.next();
            }
        }
        return values;
    }

    @Override
    public ClusterView view() {
        return view;
    }

    @Override
    public Catalogue buckets() {
        return keys.buckets;
    }

    @Override
    public void compareBuckets(Consumer<Boolean> then) {
        comparison.accept(then);
    }

    @Override
    public Now now() {
        return keys.now();
    }

    @Override
    public void send(NodeId to, Message message) {
        sent.add(message);
    }
}
