package dev.gramme.runtime.loops;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.deletion.DeleteAnswer;
import dev.gramme.protocol.deletion.DeletionSettings;
import dev.gramme.protocol.deletion.LocalClient;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the background deletes of this node on an event loop. Their requests go the same way as those of clients, so
 * they fail when the node stops.
 */
public final class BulkDeleteLoop implements BulkDeletes {
    private final RequestCoordinator coordinator;
    private final Vertx vertx;
    private final Context loop;
    private final BackgroundDeletes deletes;

    /** @param partitions Q */
    public BulkDeleteLoop(
            NodeId self, int partitions, RequestCoordinator coordinator, BackgroundBudget budget, Vertx vertx) {
        this.coordinator = coordinator;
        this.vertx = vertx;
        this.loop = ((VertxInternal) vertx).createEventLoopContext();
        this.deletes = new BackgroundDeletes(self, partitions, DeletionSettings.DEFAULT, new Requests(), budget);
    }

    public void start() {
        run(deletes::start);
    }

    @Override
    public Uni<DeleteAnswer> begin(String id, KeyRange range, int r) {
        return LoopRequest.ask(done -> run(() -> deletes.begin(id, range, r, done)));
    }

    @Override
    public Uni<DeleteAnswer> find(String id) {
        return LoopRequest.ask(done -> run(() -> deletes.find(id, done)));
    }

    @Override
    public Uni<DeleteAnswer> findAll(String bucket) {
        return LoopRequest.ask(done -> run(() -> deletes.findAll(bucket, done)));
    }

    @Override
    public Uni<DeleteAnswer> cancel(String id) {
        return LoopRequest.ask(done -> run(() -> deletes.cancel(id, done)));
    }

    private void run(Runnable task) {
        loop.runOnContext(ignored -> task.run());
    }

    private final class Requests implements LocalClient {
        @Override
        public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
            send(coordinator.get(command), then, why -> new GetOutcome.Failed(Failure.UNAVAILABLE, why));
        }

        @Override
        public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
            send(coordinator.put(command), then, why -> new PutOutcome.Failed(Failure.UNAVAILABLE, why));
        }

        @Override
        public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
            send(coordinator.list(command), then, why -> new ListOutcome.Failed(Failure.UNAVAILABLE, why));
        }

        /** @param refusal makes an outcome for a node that takes no requests */
        private <T> void send(Uni<T> request, BiConsumer<T, Now> then, Function<String, T> refusal) {
            request.subscribe()
                    .with(
                            outcome -> run(() -> then.accept(outcome, now())),
                            failure ->
                                    run(() -> then.accept(refusal.apply(String.valueOf(failure.getMessage())), now())));
        }

        @Override
        public void after(int millis, Consumer<Now> then) {
            vertx.setTimer(millis, ignored -> run(() -> then.accept(now())));
        }
    }

    private static Now now() {
        return new Now(System.nanoTime(), System.currentTimeMillis());
    }
}
