package dev.gramme.runtime.loops;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Hosts a state machine that works by sending gets and puts to the cluster, like a client, such as transactions, change
 * streams or background deletes. It gives the machine a Vert.x event-loop context, on which all of its tasks, timers
 * and callbacks run one at a time.
 *
 * <p>The machine's gets and puts go through the {@link RequestCoordinator} like those of clients, so they fail when the
 * node stops. If a task throws, no later one runs, because the machine's state may be half changed.
 */
final class LoopClient implements LocalClient {
    private final RequestCoordinator coordinator;
    private final Vertx vertx;
    private final Context loop;
    private final Consumer<Throwable> onFailure;

    private boolean hasFailed;

    /** @param onFailure receives the exception of a task, and must stop the node */
    LoopClient(RequestCoordinator coordinator, Vertx vertx, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.coordinator = coordinator;
        this.vertx = vertx;
        this.loop = ((VertxInternal) vertx).createEventLoopContext();
    }

    void run(Runnable task) {
        loop.runOnContext(ignored -> {
            try {
                if (!hasFailed) {
                    task.run();
                }
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        });
    }

    private void fail(Throwable failure) {
        hasFailed = true;
        onFailure.accept(failure);
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        awaitGet(coordinator.get(command), then);
    }

    void awaitGet(Uni<GetOutcome> get, BiConsumer<GetOutcome, Now> then) {
        send(get, then, why -> new GetOutcome.Failed(Failure.UNAVAILABLE, why));
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        await(coordinator.put(command), then);
    }

    /** Like {@link #put}, for a put that the caller has prepared itself. */
    void await(Uni<PutOutcome> put, BiConsumer<PutOutcome, Now> then) {
        send(put, then, why -> new PutOutcome.Failed(Failure.UNAVAILABLE, why));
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
                        failure -> run(() -> {
                            // After any other failure, nobody knows whether the request has had an effect.
                            if (failure instanceof NotReadyException) {
                                then.accept(refusal.apply(String.valueOf(failure.getMessage())), now());
                            } else {
                                fail(failure);
                            }
                        }));
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        vertx.setTimer(Math.max(1, millis), ignored -> run(() -> then.accept(now())));
    }

    Now now() {
        return coordinator.now();
    }
}
