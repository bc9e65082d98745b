package dev.gramme.http;

import dev.gramme.model.request.Reservation;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.operators.AbstractUni;
import io.smallrye.mutiny.operators.uni.UniOperatorProcessor;
import io.smallrye.mutiny.subscription.UniSubscriber;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An account for the heap memory that one step of a request holds, such as one read of a batch. It can be released when
 * the step ends, while the request goes on. Parts nest, and each amount is also charged to the parent, and in the end
 * to the {@link BodyMemory.Share}, which refuses it if the node has no room. The share is also the lock of all its
 * parts.
 *
 * <p>A part with a size limit serves as a <i>window</i> for reading ahead: it refuses more once it holds
 * {@code fullBytes}. {@code Long.MAX_VALUE} stands for no limit.
 */
final class ReservedPart implements Reservation {
    /** G1 gives an array of this size whole regions of its own, so a value of 1 MiB takes two in a small heap. */
    private static final long HUMONGOUS_BYTES = 512 << 10;

    /** The most that one reservation is charged for such waste. */
    private static final long MAX_WASTED_BYTES = 4 << 20;

    private final BodyMemory.Share share;
    private final @Nullable ReservedPart parent;
    private final long fullBytes;
    private long heldBytes;

    /** {@link #heldBytes} plus the estimated waste. */
    private long chargedBytes;

    private boolean isReleased;

    /** A window that has found no room stays shut. Otherwise each further value would be read only to be dropped. */
    private boolean isShut;

    ReservedPart(BodyMemory.Share share, @Nullable ReservedPart parent, long fullBytes) {
        this.share = share;
        this.parent = parent;
        this.fullBytes = fullBytes;
    }

    @Override
    public boolean take(long sizeBytes) {
        synchronized (share) {
            return take(
                    sizeBytes,
                    sizeBytes < HUMONGOUS_BYTES ? sizeBytes : sizeBytes + Math.min(sizeBytes, MAX_WASTED_BYTES));
        }
    }

    private boolean take(long sizeBytes, long charge) {
        if (isReleased || isShut || heldBytes >= fullBytes) {
            return false;
        }
        boolean fits = parent == null ? share.take(charge) : parent.take(sizeBytes, charge);
        isShut = !fits && fullBytes != Long.MAX_VALUE;
        if (fits) {
            heldBytes += sizeBytes;
            chargedBytes += charge;
        }
        return fits;
    }

    @Override
    public Reservation part(long partFullBytes) {
        return new ReservedPart(share, this, partFullBytes);
    }

    @Override
    public void release() {
        synchronized (share) {
            giveBack(heldBytes, chargedBytes);
            isReleased = true;
        }
    }

    private void giveBack(long sizeBytes, long charge) {
        if (isReleased) {
            return;
        }
        heldBytes -= sizeBytes;
        chargedBytes -= charge;
        if (parent == null) {
            share.giveBack(charge);
        } else {
            parent.giveBack(sizeBytes, charge);
        }
    }

    /**
     * Implements {@link BodyMemory#during} as one operator. It would take three of Mutiny's, and each operation of a
     * batch passes through it.
     */
    static final class Step<T> extends AbstractUni<T> {
        private final Reservation memory;
        private final Function<Reservation, Uni<T>> step;

        Step(Reservation memory, Function<Reservation, Uni<T>> step) {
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
}
