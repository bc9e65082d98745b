package dev.gramme.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.runtime.metrics.LoadMeters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.bootstrap.logging.QuarkusDelayedHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.LogContext;
import org.jboss.logmanager.Logger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueuedLogsTest {
    private static final String TENTH_OF_QUEUE = "x".repeat(OutputQueue.MAX_BYTES / 10);

    private final LogContext context = LogContext.create();
    private final Logger log = context.getLogger("gramme");
    private final Logger audit = context.getLogger("gramme.audit");
    private final Destination output = new Destination();
    private final Destination auditFile = new Destination();
    private final QueuedLogs logs = new QueuedLogs();
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final LoadMeters meters = new LoadMeters(registry);
    private final AtomicLong nanos = new AtomicLong();

    /** Is stalled at first. */
    private static final class Destination extends ExtHandler {
        final CompletableFuture<Void> resumed = new CompletableFuture<>();
        final List<ExtLogRecord> entries = new CopyOnWriteArrayList<>();

        @Override
        protected void doPublish(ExtLogRecord entry) {
            resumed.join();
            entries.add(entry);
        }

        List<String> lines() {
            return entries.stream().map(ExtLogRecord::getFormattedMessage).toList();
        }
    }

    @BeforeEach
    void install() {
        QuarkusDelayedHandler root = new QuarkusDelayedHandler();
        root.addHandler(output);
        context.getLogger("").addHandler(root);
        audit.addHandler(auditFile);
        logs.install(context, nanos::get);
        logs.bindTo(registry);
    }

    private void resume() {
        output.resumed.complete(null);
        auditFile.resumed.complete(null);
        assertThat(logs.drain(Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void a_full_queue_drops_and_counts_lines_but_keeps_room_for_the_audit_log() {
        IntStream.range(0, 25).forEach(i -> log.info(TENTH_OF_QUEUE));
        audit.info("a change");
        assertThat(meters.number("gramme.logging.dropped", "category", "other")).isEqualTo(15);

        resume();

        assertThat(output.lines()).hasSize(12).endsWith("a change").anyMatch(line -> line.startsWith("dropped 15 "));
    }

    @Test
    void the_audit_log_reports_its_losses_as_json() {
        audit.setUseParentHandlers(false);
        IntStream.range(0, 25).forEach(i -> audit.info(TENTH_OF_QUEUE));
        resume();

        assertThat(meters.number("gramme.logging.dropped", "category", "audit")).isEqualTo(5);
        assertThat(auditFile.lines()).anyMatch(line -> line.endsWith("\"linesDropped\":5}"));
    }

    @Test
    void a_stalled_destination_holds_up_neither_another_one_nor_the_exit() {
        auditFile.resumed.complete(null);
        audit.info("first");
        audit.info("second");

        Awaitility.await().until(() -> auditFile.lines().equals(List.of("first", "second")));
        assertThat(logs.drain(Duration.ZERO)).isFalse();
        assertThat(logs.drain(Duration.ofDays(1))).isFalse();
    }

    @Test
    void a_queue_survives_a_write_that_runs_out_of_memory() {
        OutputQueue queue = OutputQueue.start(nanos::get);
        Runnable failing = () -> {
            throw new OutOfMemoryError();
        };
        queue.offer(failing, 0, false);
        assertThat(queue.drain(Duration.ofSeconds(30))).isTrue();
    }

    @Test
    void a_stall_is_a_problem_while_it_lasts() {
        log.info("waits");
        assertThat(QueuedLogs.problem(meters)).isEmpty();
        nanos.set(Duration.ofSeconds(10).toNanos());
        assertThat(QueuedLogs.problem(meters)).isPresent();
        resume();
        assertThat(QueuedLogs.problem(meters)).isEmpty();
    }

    @Test
    void a_late_line_keeps_its_time_its_thread_and_its_arguments() {
        StringBuilder state = new StringBuilder("up");
        ExtLogRecord entry = new ExtLogRecord(Level.INFO, "n2 is {0}", "");
        entry.setParameters(new Object[] {state});
        entry.setInstant(Instant.EPOCH);
        log.log(entry);
        state.append(" no more");
        resume();

        assertThat(output.lines()).containsExactly("n2 is up");
        assertThat(output.entries.getFirst().getInstant()).isEqualTo(Instant.EPOCH);
        assertThat(output.entries.getFirst().getThreadName())
                .isEqualTo(Thread.currentThread().getName());
    }
}
