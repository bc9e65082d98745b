package dev.gramme.protocol.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class InternalClientTest implements LocalClient {
    private static final RetryPolicy RETRIES = new RetryPolicy(4, 100, 400, RetryPolicy::isTransient);

    private final Queue<Runnable> pending = new ArrayDeque<>();
    private final List<Integer> timeouts = new ArrayList<>();
    private Failure failure = Failure.UNAVAILABLE;
    private long millis;
    private int timerDelayMillis;

    @Test
    void retries_back_off_and_share_one_deadline() {
        write(0, 5_000);
        assertThat(timeouts).containsExactly(5_000, 4_900, 4_700, 4_300, 3_900);
    }

    @Test
    void a_write_does_not_pause_beyond_its_deadline() {
        write(0, 250);
        assertThat(millis).isEqualTo(100);
    }

    @Test
    void a_retry_whose_timer_fires_after_the_deadline_is_not_sent() {
        timerDelayMillis = 6_000;
        write(0, 5_000);
        assertThat(timeouts).hasSize(1);
    }

    @Test
    void a_failed_condition_is_final() {
        failure = Failure.CONDITION_FAILED;
        write(0, 5_000);
        assertThat(timeouts).hasSize(1);
    }

    @Test
    void a_large_write_gets_more_time() {
        write(1_000_000, 5_000);
        assertThat(timeouts).startsWith(9_000);
    }

    @Test
    void a_fan_out_bounds_the_bytes_in_flight_and_runs_a_larger_request_alone() {
        int half = FanOut.MAX_BYTES_IN_FLIGHT / 2;
        List<Integer> inFlight = new ArrayList<>();
        FanOut.all(
                List.of(half, half, half, 5 * half, 1, 1, 1),
                size -> size,
                (size, ended) -> {
                    pending.add(ended);
                    inFlight.add(pending.size());
                },
                () -> inFlight.add(pending.size()));
        runPending();
        assertThat(inFlight).containsExactly(1, 2, 2, 1, 1, 2, 3, 0);
    }

    private void write(int sizeBytes, int timeoutMillis) {
        PutCommand command = new PutCommand(
                Key.of("bank", "ann"),
                CausalContext.EMPTY,
                0,
                Content.value(Bytes.of(new byte[sizeBytes]), ""),
                RequestOptions.DEFAULT.withTimeoutMillis(timeoutMillis));
        List<PutOutcome> outcomes = new ArrayList<>();
        new InternalClient(this).put(command, RETRIES, now(), (outcome, now) -> outcomes.add(outcome));
        runPending();
        assertThat(outcomes).containsExactly(new PutOutcome.Failed(failure, ""));
    }

    private void runPending() {
        while (!pending.isEmpty()) {
            pending.remove().run();
        }
    }

    private Now now() {
        return new Now(millis * 1_000_000, millis);
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        timeouts.add(command.options().timeoutMillis());
        pending.add(() -> then.accept(new PutOutcome.Failed(failure, ""), now()));
    }

    @Override
    public void after(int pauseMillis, Consumer<Now> then) {
        millis += pauseMillis + timerDelayMillis;
        pending.add(() -> then.accept(now()));
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        throw new AssertionError(command);
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        throw new AssertionError(command);
    }
}
