package dev.gramme.tools.backup.source;

import dev.gramme.tools.rest.ErrorStatusException;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.Retries;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Repeats the failed requests for a node's pages, and leaves a silent node alone for a while. Thread-safe. */
public final class RetryingPages {
    private static final int TRIES = 3;
    private static final long PAUSE_MILLIS = 500;
    /** How many times a request waits for the access key's rate limit. */
    private static final int MAX_WAITS = 100;

    /** How long a node gets no more requests for pages after it has answered none of {@link #TRIES}. */
    public static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The node did not answer. This is remembered, so that not every partition waits for it. */
    private record Silence(long sinceNanos, String error) {}

    private final String node;
    private final PageClient pages;
    private final LongAdder fetchedBytes;
    private final LongSupplier nanoClock;
    private volatile @Nullable Silence silence;

    /** @param node its id, for errors */
    RetryingPages(String node, PageClient pages, LongAdder fetchedBytes, LongSupplier nanoClock) {
        this.node = node;
        this.pages = pages;
        this.fetchedBytes = fetchedBytes;
        this.nanoClock = nanoClock;
    }

    /**
     * Returns the node's answer, which has the status 200. A 408, a 5xx or a missing answer is retried, up to
     * {@link #TRIES} in all. A 429 is waited out without using up a try, and any other status fails at once. If the
     * last try gets no answer, all requests fail without being sent for the next {@link #SILENCE_NANOS}.
     */
    PageClient.Answer fetch(PageRequest request) throws UnavailableException {
        Silence before = silence;
        if (before != null && nanoClock.getAsLong() - before.sinceNanos() < SILENCE_NANOS) {
            throw new UnavailableException(before.error());
        }
        AtomicInteger tries = new AtomicInteger();
        AtomicInteger waits = new AtomicInteger();
        Retries retries = new Retries(
                PAUSE_MILLIS,
                failure -> failure instanceof ErrorStatusException error && error.isRateLimit()
                        ? waits.incrementAndGet() <= MAX_WAITS
                        : tries.incrementAndGet() < TRIES);
        try {
            return retries.run(() -> ask(request));
        } catch (RestClient.RequestFailedException e) {
            String message = node + ": "
                    + String.valueOf(e.getMessage()).lines().limit(2).reduce("", (a, b) -> a + " " + b.strip());
            if (tries.get() == TRIES && !(e instanceof ErrorStatusException)) {
                silence = new Silence(nanoClock.getAsLong(), message);
            }
            throw new UnavailableException(message);
        }
    }

    private PageClient.Answer ask(PageRequest request) {
        PageClient.Answer answer = pages.ask(request);
        silence = null;
        if (answer.status() != 200) {
            throw new ErrorStatusException(answer.status(), answer.headers(), answer.body());
        }
        fetchedBytes.add(answer.body().length);
        return answer;
    }
}
