package dev.gramme.runtime.security;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.rate.PeriodicTimer;
import dev.gramme.runtime.loops.ControlLoop;
import io.vertx.core.Vertx;
import java.io.UncheckedIOException;
import java.util.concurrent.Executors;
import org.jboss.logging.Logger;

/**
 * Installs the access key that {@code gramme key init} leaves in the data directory of a running node. It polls for
 * that {@link NewKeyFile}, hands the key to the {@link ControlLoop}, which saves the access keys, and compares them
 * with all members that are up. Then it deletes the file, and leaves the command a list of the members that still lack
 * the key.
 */
public final class NewKeyWatch implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final long INTERVAL_MILLIS = 1_000;

    private final NewKeyFile file;
    private final ControlLoop control;
    private final Vertx vertx;
    private long timer = -1;
    private volatile String lastFailure = "";
    private volatile boolean isInstalling;

    public NewKeyWatch(NewKeyFile file, ControlLoop control, Vertx vertx) {
        this.file = file;
        this.control = control;
        this.vertx = vertx;
    }

    public void start() {
        timer = PeriodicTimer.startNow(vertx, INTERVAL_MILLIS, () -> runBlocking(this::poll));
    }

    /** The pool may refuse the task, as when the node is out of threads. A later poll then tries again. */
    private void runBlocking(Runnable task) {
        vertx.executeBlocking(Executors.callable(task)).onFailure(this::failed);
    }

    private void failed(Throwable failure) {
        isInstalling = false;
        report("this node could not check its data directory for changes, and will try again: " + failure);
    }

    private synchronized void poll() {
        try {
            if (!isInstalling) {
                file.changes().forEach(this::install);
            }
        } catch (UncheckedIOException e) {
            report(String.valueOf(e.getMessage()));
        }
    }

    private void install(AccessKeyChange.Install change) {
        isInstalling = true;
        control.changeAccessKeys(change, outcome -> {
            if (outcome.refusal().isEmpty()) {
                control.compareAccessKeys(true, compared -> runBlocking(() -> installed(change, compared)));
            } else {
                runBlocking(this::refused);
            }
        });
    }

    /** An overloaded control loop refuses the change. The file stays, so the next poll tries again. */
    private synchronized void refused() {
        isInstalling = false;
    }

    /** The node has persisted the key by now, so the file can be deleted. */
    private synchronized void installed(AccessKeyChange.Install change, KeyComparison compared) {
        isInstalling = false;
        try {
            file.takenUp(compared.others());
            LOG.infof(
                    "installed the access key %s, which gramme key init left in the data directory",
                    change.key().name());
            if (!compared.others().isEmpty()) {
                LOG.warnf(
                        "%s did not receive the access key %s yet. Start them without --open",
                        compared.others(), change.key().name());
            }
        } catch (UncheckedIOException e) {
            report(String.valueOf(e.getMessage()));
        }
    }

    private void report(String text) {
        if (!text.equals(lastFailure)) {
            lastFailure = text;
            LOG.warn(text);
        }
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
