package dev.gramme.protocol.watch;

import static dev.gramme.protocol.watch.FakeHandler.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.gramme.model.table.HandlerAnswer;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.watch.BatchDelivery.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchDeliveryTest implements BatchDelivery.Handler {
    private static final long GIVE_UP_MILLIS = 60_000;

    private final List<Integer> sizes = new ArrayList<>();
    private final BatchDelivery delivery =
            new BatchDelivery(this, () -> true, null, 100, Duration.ofMillis(GIVE_UP_MILLIS));

    private IntFunction<Reply> bySize;
    private long nowMillis;

    @Override
    public Reply post(String body, Duration timeout) {
        sizes.add(StoredItems.parse(Bytes.utf8(body)).path("Records").size());
        return bySize.apply(sizes.getLast());
    }

    @Override
    public long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    @Override
    public void pause(long millis) {
        nowMillis += millis;
    }

    @Override
    public void warn(String message) {}

    private void deliver(int count, IntFunction<Reply> replies) {
        bySize = replies;
        List<StreamEvent> events = IntStream.range(0, count)
                .mapToObj(n -> new StreamEvent(Bytes.utf8("{}"), "" + n, "" + n))
                .toList();
        while (!events.isEmpty()) {
            events = events.subList(delivery.deliver(events), events.size());
        }
    }

    private UndeliveredException failure(int count, IntFunction<Reply> replies) {
        return catchThrowableOfType(UndeliveredException.class, () -> deliver(count, replies));
    }

    @Test
    void a_batch_that_is_too_large_is_halved_without_a_pause_and_later_batches_grow_again() {
        deliver(100, size -> answer(size > 40 ? 413 : 200, ""));
        assertThat(sizes).containsExactly(100, 50, 25, 25, 50, 25, 25);
        assertThat(nowMillis).isZero();

        sizes.clear();
        deliver(250, size -> answer(200, ""));
        assertThat(sizes).containsExactly(50, 100, 100);
    }

    @Test
    void a_throttled_batch_waits_as_long_as_the_handler_asks_and_keeps_its_size() {
        Reply throttled = new Reply.Answered(new HandlerAnswer(429, false, Bytes.utf8("")), 25);

        assertThat(failure(10, size -> throttled).isRefusal()).isFalse();
        assertThat(sizes).containsExactly(10, 10, 10, 10);
        assertThat(nowMillis).isEqualTo(GIVE_UP_MILLIS);
    }

    @Test
    void an_error_at_the_end_of_a_long_outage_is_not_blamed_on_the_event() {
        deliver(1, size -> answer(nowMillis < GIVE_UP_MILLIS ? 503 : nowMillis < 70_000 ? 500 : 200, ""));

        assertThat(nowMillis).isGreaterThanOrEqualTo(70_000);
    }

    @Test
    void no_batch_follows_one_that_the_handler_may_still_be_working_on() {
        assertThat(failure(10, size -> new Reply.TimedOut())).hasMessageContaining("--batch-size");
        assertThat(sizes).containsExactly(10);
        assertThat(delivery.isInFlight()).isTrue();
    }
}
