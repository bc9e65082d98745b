package dev.gramme.client.cache;

import dev.gramme.client.Gramme;
import dev.gramme.client.GrammeException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Whether the cluster is unavailable to the caches of one client. An outage begins with a call that times out, and
 * ends when a probe in the background succeeds, so no further caller waits. Thread-safe.
 */
public final class Outage {
    private static final System.Logger LOG = System.getLogger(Gramme.class.getName());
    private static final long PAUSE_MILLIS = 500;

    private final Gramme gramme;
    private final AtomicBoolean isOn = new AtomicBoolean();
    private final List<Runnable> recoveries = new CopyOnWriteArrayList<>();

    public Outage(Gramme gramme) {
        this.gramme = gramme;
    }

    boolean isOn() {
        return isOn.get();
    }

    void afterEach(Runnable recovery) {
        recoveries.add(recovery);
    }

    /** Returns false if the failure says nothing against the cluster, as with a value that is too large. */
    boolean beginsWith(Throwable failure, Supplier<CompletionStage<?>> probe) {
        if (isTransient(failure) && isOn.compareAndSet(false, true)) {
            LOG.log(System.Logger.Level.WARNING, "Caches are skipped until Gramme is available again: " + failure);
            probeLater(probe);
        }
        return isTransient(failure);
    }

    private void probeLater(Supplier<CompletionStage<?>> probe) {
        CompletableFuture.supplyAsync(probe, CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS))
                .thenCompose(sent -> sent)
                .whenComplete((answer, failure) -> {
                    if (failure == null || !isTransient(failure)) {
                        LOG.log(System.Logger.Level.INFO, "Gramme is available again, and caches are in use");
                        isOn.set(false);
                        recoveries.forEach(Runnable::run);
                    } else if (!gramme.isClosed()) {
                        probeLater(probe);
                    }
                });
    }

    private static boolean isTransient(Throwable failure) {
        return SharedCache.unwrap(failure) instanceof GrammeException e && e.isTransient();
    }
}
