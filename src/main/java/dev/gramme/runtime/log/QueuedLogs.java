package dev.gramme.runtime.log;

import dev.gramme.runtime.metrics.LoadMeters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quarkus.bootstrap.logging.QuarkusDelayedHandler;
import io.quarkus.runtime.ApplicationLifecycleManager;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.ShutdownEvent;
import io.vertx.ext.web.Router;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.logging.Handler;
import java.util.stream.Stream;
import org.jboss.logmanager.LogContext;
import org.jboss.logmanager.handlers.ConsoleHandler;

/**
 * Keeps a node from waiting for the readers of its logs. Each file or socket gets an {@link OutputQueue}. Standard
 * output and standard error share one, which keeps their lines in order.
 */
@Singleton
public final class QueuedLogs implements MeterBinder {
    private static final String DELAY = "gramme.logging.delay.seconds";
    private static final int STALLED_SECONDS = 10;
    private static final int EXIT_SECONDS = 5;

    private final List<OutputQueue> queues = new CopyOnWriteArrayList<>();
    private final Map<Handler, QueuedHandler> handlers = new ConcurrentHashMap<>();

    /** Observes the HTTP router only for its timing: Quarkus announces it before the node listens at any port. */
    void start(@Observes Router router) {
        PrintableLogs.install(LogContext.getLogContext());
        // In tests and during live reload, the process and its streams are not the node's own.
        if (!LaunchMode.current().isDevOrTest()) {
            try {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> drain(QueuedHandler.DRAIN_LIMIT), "last-lines"));
            } catch (IllegalStateException alreadyExiting) {
                return;
            }
            OutputQueue console = install(LogContext.getLogContext(), System::nanoTime);
            System.setOut(queued(System.out, console));
            System.setErr(queued(System.err, console));
        }
    }

    /** Puts a queue before each current handler, and returns that of the console. */
    OutputQueue install(LogContext logs, LongSupplier nanoTime) {
        OutputQueue console = newQueue(nanoTime);
        // The root logger may be missing from getLoggerNames().
        Stream.concat(Stream.of(""), Collections.list(logs.getLoggerNames()).stream())
                .distinct()
                .map(logs::getLogger)
                .forEach(logger -> logger.setHandlers(queued(logger.getHandlers(), console, nanoTime)));
        return console;
    }

    private Handler[] queued(Handler[] targets, OutputQueue console, LongSupplier nanoTime) {
        Handler[] result = targets.clone();
        for (int i = 0; i < targets.length; i++) {
            if (!(targets[i] instanceof QuarkusDelayedHandler root)) {
                result[i] = handlers.computeIfAbsent(
                        targets[i],
                        target -> new QueuedHandler(
                                target, target instanceof ConsoleHandler ? console : newQueue(nanoTime)));
            } else if (root.getHandlers().length > 0) {
                root.setHandlers(queued(root.getHandlers(), console, nanoTime));
            }
        }
        return result;
    }

    /** Covers start messages, uncaught exceptions, and the flush with which Quarkus exits. */
    private static PrintStream queued(PrintStream target, OutputQueue queue) {
        OutputStream stream = new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                byte[] copy = Arrays.copyOfRange(bytes, from, from + length);
                Runnable print = () -> {
                    target.writeBytes(copy);
                    target.flush();
                };
                queue.offer(print, length, true);
            }
        };
        return new PrintStream(stream, false, target.charset());
    }

    private OutputQueue newQueue(LongSupplier nanoTime) {
        OutputQueue queue = OutputQueue.start(nanoTime);
        queues.add(queue);
        return queue;
    }

    /** Returns whether everything was written. */
    boolean drain(Duration limit) {
        boolean isDone = true;
        for (OutputQueue queue : queues) {
            isDone &= queue.drain(limit);
        }
        return isDone;
    }

    /**
     * Runs after the node has closed its data. Quarkus then closes named handlers, such as the audit log's file,
     * without their queues, and would wait forever for a stalled one.
     */
    void stop(@Observes @Priority(Integer.MAX_VALUE) ShutdownEvent event) {
        if (!drain(QueuedHandler.DRAIN_LIMIT)) {
            CompletableFuture.delayedExecutor(EXIT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> Runtime.getRuntime().halt(ApplicationLifecycleManager.getExitCode()));
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder(DELAY, this::delaySeconds)
                .description("Age of the oldest log line that its destination has not accepted yet")
                .register(registry);
        for (boolean ofAudit : List.of(true, false)) {
            FunctionCounter.builder("gramme.logging.dropped", this, logs -> logs.dropped(ofAudit))
                    .description("Log lines dropped because their destination did not keep up")
                    .tag("category", ofAudit ? "audit" : "other")
                    .register(registry);
        }
    }

    private double delaySeconds() {
        return queues.stream().mapToLong(OutputQueue::delayNanos).max().orElse(0) / 1e9;
    }

    private long dropped(boolean ofAudit) {
        return handlers.values().stream()
                .mapToLong(handler -> handler.dropped(ofAudit))
                .sum();
    }

    /** The cause and the remedy, while a destination is stalled. */
    public static Optional<String> problem(LoadMeters meters) {
        return meters.number(DELAY) < STALLED_SECONDS
                ? Optional.empty()
                : Optional.of(
                        "log lines have been waiting for over " + STALLED_SECONDS + " s. The node keeps serving, but"
                                + " drops lines once its queue is full. Check the collector that reads its standard output,"
                                + " and the disk of any log file");
    }
}
