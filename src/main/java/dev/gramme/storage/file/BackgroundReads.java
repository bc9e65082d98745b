package dev.gramme.storage.file;

import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that each kind of background work reads from the data files, for the metrics, and so that the work
 * can be slowed down by what it has read. The files don't know for whom they are read, so the thread says it.
 */
public final class BackgroundReads {
    private final ThreadLocal<@Nullable Scope> current = new ThreadLocal<>();
    private final AtomicLongArray totals = new AtomicLongArray(BackgroundWork.values().length);

    /**
     * Counts this thread's reads for {@code work} until the scope is closed. If one work runs another, only the inner
     * scope counts, so that no byte is counted twice.
     */
    public Scope of(BackgroundWork work) {
        Scope scope = new Scope(work, current.get());
        current.set(scope);
        return scope;
    }

    public long bytes(BackgroundWork work) {
        return totals.get(work.ordinal());
    }

    void read(long bytes) {
        // Without a scope, the read is for no background work, but for a client, for example.
        if (current.get() instanceof Scope scope) {
            scope.bytes += bytes;
            totals.addAndGet(scope.work.ordinal(), bytes);
        }
    }

    /** Only the thread that has opened it may use it. */
    public final class Scope implements AutoCloseable {
        private final BackgroundWork work;
        private final @Nullable Scope outer;
        private long bytes;

        private Scope(BackgroundWork work, @Nullable Scope outer) {
            this.work = work;
            this.outer = outer;
        }

        public long bytes() {
            return bytes;
        }

        @Override
        public void close() {
            current.set(outer);
        }
    }
}
