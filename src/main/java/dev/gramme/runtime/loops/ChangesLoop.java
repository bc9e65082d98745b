package dev.gramme.runtime.loops;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The {@link Changes} bean, which publishes and reads change streams: the feeds of a bucket's writes, each divided into
 * ordered parts called shards. The logic is in {@link ChangeStreams}, a state machine without threads or I/O. This
 * class gives it the clock and the network, and runs all calls to it one at a time on a {@link LoopClient}.
 */
public final class ChangesLoop implements Changes {
    private final LoopClient loop;
    private final ChangeStreams streams;

    public ChangesLoop(
            NodeId self,
            RequestCoordinator coordinator,
            ControlLoop control,
            LoopEnvironment environment,
            Vertx vertx) {
        this.loop = new LoopClient(coordinator, vertx, environment.stopOnFailureOf("a change stream"));
        this.streams = new ChangeStreams(
                self,
                new ThisNode(environment, control),
                loop,
                UUID.randomUUID().toString(),
                Runtime.getRuntime().maxMemory());
    }

    public void start() {
        loop.run(streams::begin);
    }

    private final class ThisNode implements ChangeStreams.Node {
        private final LoopEnvironment environment;
        private final ControlLoop control;

        ThisNode(LoopEnvironment environment, ControlLoop control) {
            this.environment = environment;
            this.control = control;
        }

        @Override
        public ClusterView view() {
            return environment.view();
        }

        @Override
        public Catalogue buckets() {
            return environment.buckets();
        }

        /**
         * Catches up with the other members' bucket properties, and tells whether a majority has confirmed them. It
         * does so by comparing the access keys, because one digest covers both.
         */
        @Override
        public void compareBuckets(Consumer<Boolean> then) {
            control.compareAccessKeys(false, compared -> loop.run(() -> then.accept(compared.isMajority())));
        }

        @Override
        public Now now() {
            return environment.now();
        }

        @Override
        public void send(NodeId to, Message message) {
            environment.bridge().send(to, message);
        }
    }

    void received(NodeId from, ShardMessage message) {
        loop.run(() -> streams.received(from, message));
    }

    public void stopReaders() {
        loop.run(streams::stopReaders);
    }

    @Override
    public Uni<ChangesOutcome> read(ChangeStreams.Query query) {
        return LoopRequest.ask(done -> loop.run(() -> streams.read(query, done)));
    }

    @Override
    public Uni<ChangesOutcome> start(Shard shard, Reservation memory) {
        return LoopRequest.ask(done -> loop.run(() -> streams.start(shard, memory, done)));
    }

    @Override
    public Uni<ChangesOutcome> end(Shard shard) {
        return LoopRequest.ask(done -> loop.run(() -> streams.end(shard, done)));
    }
}
