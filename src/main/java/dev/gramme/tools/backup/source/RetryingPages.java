package dev.gramme.tools.backup.source;

import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Repeats the failed requests for a node's pages, and leaves a silent node alone for a while. Thread-safe. */
public final class RetryingPages {
    private static final int TRIES = 3;
    private static final long PAUSE_MILLIS = 500;
    private static final int TOO_MANY_REQUESTS = 429;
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
     * Returns the node's answer, which has the status 200. A 5xx status or a missing answer is retried, up to
     * {@link #TRIES} in all. A 429 is waited out without using up a try, and any other status fails at once. If the
     * last try gets no answer, all requests fail without being sent for the next {@link #SILENCE_NANOS}.
     */
    PageClient.Answer fetch(PageRequest request) throws UnavailableException {
        Silence before = silence;
        if (before != null && nanoClock.getAsLong() - before.sinceNanos() < SILENCE_NANOS) {
            throw new UnavailableException(before.error());
        }
        String error = "";
        boolean isSilent = false;
        int waits = 0;
        for (int tries = 1; tries <= TRIES; tries++) {
            try {
                PageClient.Answer answer = pages.ask(request);
                isSilent = false;
                silence = null;
                if (answer.status() == 200) {
                    fetchedBytes.add(answer.body().length);
                    return answer;
                }
                error = ProblemText.describe(answer.status(), answer.headers(), answer.body());
                if (answer.status() == TOO_MANY_REQUESTS && waits++ < MAX_WAITS) {
                    tries--;
                    sleep(1_000
                            * answer.headers().firstValueAsLong("Retry-After").orElse(1));
                    continue;
                }
                if (answer.status() < 500) {
                    break;
                }
            } catch (RestClient.RequestFailedException e) {
                error = String.valueOf(e.getMessage());
                isSilent = true;
            }
            if (tries < TRIES) {
                sleep(PAUSE_MILLIS * tries);
            }
        }
        String message = node + ": " + error.lines().limit(2).reduce("", (a, b) -> a + " " + b.strip());
        if (isSilent) {
            silence = new Silence(nanoClock.getAsLong(), message);
        }
        throw new UnavailableException(message);
    }

    private static void sleep(long millis) throws UnavailableException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        }
    }
}
