package dev.gramme.protocol.core.client;

import dev.gramme.model.request.ReadWindow;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * Runs many asynchronous requests in their order, with a bound on the bytes in flight. Transactions and change streams
 * use it when they read or write many keys. A request must not end before the call that begins it has returned, or
 * the final callback could run twice.
 */
public final class FanOut {
    /** A larger request runs alone. */
    static final int MAX_BYTES_IN_FLIGHT = 2 << 20;

    private static final int MAX_READS_IN_FLIGHT = 128;

    private FanOut() {}

    /**
     * Runs a request for each part, where the sizes are known in advance.
     *
     * @param request is given its part, and reports its end
     * @param then runs when all have ended
     */
    public static <T> void all(
            List<T> parts, ToLongFunction<T> sizeBytes, BiConsumer<T, Runnable> request, Runnable then) {
        new SizedRequests<>(parts, sizeBytes, request, then).startMore();
    }

    /**
     * Runs numbered reads of unknown size, until their answers have {@code maxBytes} in total.
     *
     * @param likelyBytes the size of an earlier answer, by which no read begins if those in flight are likely to reach
     *     {@code maxBytes}. 0 if it is unknown: a few reads then go first to find out, which takes a round trip
     * @param request is given its number, and reports the size of its answer
     * @param then receives how many were begun, once all of these have ended
     */
    public static void untilFull(
            int count, long likelyBytes, long maxBytes, BiConsumer<Integer, LongConsumer> request, IntConsumer then) {
        ReadWindow window = new ReadWindow();
        if (likelyBytes > 0) {
            window.ended(likelyBytes);
        }
        new UnsizedReads(count, likelyBytes, maxBytes, window, request, then).startMore();
    }

    /** The progress of one call of {@link FanOut#all}. */
    private static final class SizedRequests<T> {
        private final List<T> parts;
        private final ToLongFunction<T> sizeBytes;
        private final BiConsumer<T, Runnable> request;
        private final Runnable then;

        private int begun;
        private int running;
        private long bytesInFlight;

        SizedRequests(List<T> parts, ToLongFunction<T> sizeBytes, BiConsumer<T, Runnable> request, Runnable then) {
            this.parts = parts;
            this.sizeBytes = sizeBytes;
            this.request = request;
            this.then = then;
        }

        void startMore() {
            while (begun < parts.size()) {
                long size = sizeBytes.applyAsLong(parts.get(begun));
                if (running > 0 && bytesInFlight + size > MAX_BYTES_IN_FLIGHT) {
                    return;
                }
                running++;
                bytesInFlight += size;
                request.accept(parts.get(begun++), () -> {
                    running--;
                    bytesInFlight -= size;
                    startMore();
                });
            }
            if (running == 0) {
                then.run();
            }
        }
    }

    /** The progress of one call of {@link FanOut#untilFull}. */
    private static final class UnsizedReads {
        private final int count;
        private final long likelyBytes;
        private final long maxBytes;
        private final ReadWindow window;
        private final BiConsumer<Integer, LongConsumer> request;
        private final IntConsumer then;

        private int begun;
        private int running;
        private long bytes;

        UnsizedReads(
                int count,
                long likelyBytes,
                long maxBytes,
                ReadWindow window,
                BiConsumer<Integer, LongConsumer> request,
                IntConsumer then) {
            this.count = count;
            this.likelyBytes = likelyBytes;
            this.maxBytes = maxBytes;
            this.window = window;
            this.request = request;
            this.then = then;
        }

        void startMore() {
            while (begun < count
                    && bytes + running * likelyBytes < maxBytes
                    && running < window.size(MAX_READS_IN_FLIGHT)) {
                running++;
                request.accept(begun++, size -> {
                    running--;
                    bytes += size;
                    window.ended(size);
                    startMore();
                });
            }
            if (running == 0) {
                then.accept(begun);
            }
        }
    }
}
