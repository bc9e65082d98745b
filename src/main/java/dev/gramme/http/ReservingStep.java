package dev.gramme.http;

import dev.gramme.model.request.Reservation;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.operators.AbstractUni;
import io.smallrye.mutiny.operators.uni.UniOperatorProcessor;
import io.smallrye.mutiny.subscription.UniSubscriber;
import java.util.function.Function;

/**
 * Implements {@link BodyMemory#during} as one operator. It would take three of Mutiny's, and each operation of a batch
 * passes through it.
 */
final class ReservingStep<T> extends AbstractUni<T> {
    private final Reservation memory;
    private final Function<Reservation, Uni<T>> step;

    ReservingStep(Reservation memory, Function<Reservation, Uni<T>> step) {
        this.memory = memory;
        this.step = step;
    }

    @Override
    public void subscribe(UniSubscriber<? super T> subscriber) {
        Reservation part = memory.part();
        Uni<T> running;
        try {
            running = step.apply(part);
        } catch (RuntimeException | Error e) {
            running = Uni.createFrom().failure(e);
        }
        AbstractUni.subscribe(running, new UniOperatorProcessor<T, T>(subscriber) {
            @Override
            public void onItem(T item) {
                part.release();
                super.onItem(item);
            }

            @Override
            public void onFailure(Throwable failure) {
                part.release();
                super.onFailure(failure);
            }

            @Override
            public void cancel() {
                part.release();
                super.cancel();
            }
        });
    }
}
