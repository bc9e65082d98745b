package dev.gramme.protocol.core.client;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Now;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Fails chosen requests of a node's own work, so that a test can try a fault at each of its steps. */
public final class FaultyClient implements LocalClient {
    /** Reads and listings fail in the same way with each. */
    public enum Mishap {
        REFUSED,
        LOST,
        ANSWER_LOST
    }

    private static final int QUEUE_LENGTH = 2;
    private static final int QUEUE_MILLIS = 150;

    /** Chooses by key and command. Requests also fail by their number: see {@link #atEachRequest}. */
    public Predicate<KeyCommand> fails = command -> false;

    public Mishap mishap = Mishap.REFUSED;

    /** Chooses the writes that are refused as overloaded. */
    public Predicate<KeyCommand> overloads = command -> false;

    /** Chooses the writes that pass through a short and slow queue, and are refused as overloaded while it is full. */
    public Predicate<KeyCommand> queued = command -> false;

    private final LocalClient healthy;
    private int inQueue;
    private int failingRequest;
    private int requests;

    public FaultyClient(LocalClient healthy) {
        this.healthy = healthy;
    }

    /** Repeats a test on new fixtures, until each of its requests has had each mishap. */
    public static <T> void atEachRequest(Supplier<T> fixtures, Function<T, FaultyClient> clientOf, Consumer<T> test) {
        for (Mishap mishap : Mishap.values()) {
            FaultyClient client;
            int request = 0;
            do {
                T fixture = fixtures.get();
                client = clientOf.apply(fixture);
                client.mishap = mishap;
                client.failingRequest = ++request;
                assertThatCode(() -> test.accept(fixture))
                        .as("request %d: %s", request, mishap)
                        .doesNotThrowAnyException();
            } while (request <= client.requests);
        }
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        if (++requests == failingRequest || fails.test(command)) {
            after(1, now -> then.accept(new GetOutcome.Failed(Failure.UNAVAILABLE, "injected"), now));
        } else {
            healthy.get(command, then);
        }
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        if (overloads.test(command) || (queued.test(command) && inQueue == QUEUE_LENGTH)) {
            after(1, now -> then.accept(new PutOutcome.Failed(Failure.OVERLOADED, "injected"), now));
        } else if (queued.test(command)) {
            inQueue++;
            after(QUEUE_MILLIS, now -> {
                inQueue--;
                putAdmitted(command, then);
            });
        } else {
            putAdmitted(command, then);
        }
    }

    private void putAdmitted(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        if (++requests != failingRequest && !fails.test(command)) {
            healthy.put(command, then);
            return;
        }
        PutOutcome unknown = new PutOutcome.Indeterminate(1, 2, "injected");
        switch (mishap) {
            case REFUSED -> after(1, now -> then.accept(new PutOutcome.Failed(Failure.UNAVAILABLE, "injected"), now));
            case LOST -> after(1, now -> then.accept(unknown, now));
            case ANSWER_LOST -> healthy.put(command, (outcome, now) -> then.accept(unknown, now));
        }
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        if (++requests == failingRequest) {
            after(1, now -> then.accept(new ListOutcome.Failed(Failure.UNAVAILABLE, "injected"), now));
        } else {
            healthy.list(command, then);
        }
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        healthy.after(millis, then);
    }
}
