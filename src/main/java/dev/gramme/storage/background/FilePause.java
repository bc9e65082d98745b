package dev.gramme.storage.background;

import dev.gramme.protocol.core.background.BackgroundBudget;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The pause of a thread that writes the data files. Fsyncs of the commit log queue behind those of the files, however
 * small the files are, so while there are clients the pause limits files per second as well as bytes.
 */
public final class FilePause {
    /** The longest wait for the budget, however busy clients are. */
    private static final int MAX_REST_MILLIS = 100;

    /** The gap between two files, unless a pass over all of them would then exceed {@link #MAX_PASS_MILLIS}. */
    private static final int GAP_MILLIS = 50;

    private static final int MAX_PASS_MILLIS = 15_000;

    private final int gapMillis;
    private final IntConsumer sleep;

    /** Null until the node has set its budgets. There are no pauses until then. */
    private volatile @Nullable BackgroundBudget budget;

    /**
     * @param files how many files one pass of the thread may write
     */
    public FilePause(int files) {
        this(files, millis -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    FilePause(int files, IntConsumer sleep) {
        this.gapMillis = Math.min(GAP_MILLIS, MAX_PASS_MILLIS / files);
        this.sleep = sleep;
    }

    public void setBudget(@Nullable BackgroundBudget given) {
        budget = given;
    }

    /**
     * Charges the budget, and waits until it allows more.
     *
     * @param mayRest false while the work is so far behind that clients' writes would soon wait for it. It then neither
     *     pauses nor is charged
     */
    public void afterBytes(long bytes, BooleanSupplier mayRest) {
        rest(bytes, /* leastMillis= */ 0, mayRest);
    }

    /** As {@link #afterBytes}, but while there are clients it waits at least for the gap between two files. */
    public void afterFile(long bytes, BooleanSupplier mayRest) {
        rest(bytes, gapMillis, mayRest);
    }

    private void rest(long bytes, int leastMillis, BooleanSupplier mayRest) {
        BackgroundBudget given = budget;
        if (given == null || !mayRest.getAsBoolean()) {
            return;
        }
        given.used(bytes, System.nanoTime());
        for (int millis = 0;
                millis < MAX_REST_MILLIS && mayRest.getAsBoolean();
                millis += BackgroundBudget.RETRY_MILLIS) {
            // The gap only keeps clients' fsyncs from queueing, so without clients an open budget is enough.
            if (given.isOpen(System.nanoTime()) && (millis >= leastMillis || !given.yieldsToClients())) {
                return;
            }
            sleep.accept(BackgroundBudget.RETRY_MILLIS);
        }
    }
}
