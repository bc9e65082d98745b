package dev.gramme.protocol.core;

import dev.gramme.model.request.ReadWindow;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * Begins many requests in their order, with a bound on the bytes in flight. A request must not end before the call that
 * begins it has returned.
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
        new Object() {
            private int begun;
            private int running;
            private long bytesInFlight;

            void goOn() {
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
                        goOn();
                    });
                }
                if (running == 0) {
                    then.run();
                }
            }
        }.goOn();
    }

    /**
     * Runs numbered reads of unknown size, until their answers have {@code maxBytes} in total.
     *
     * @param likelyBytes the size of an earlier answer. With 0, a few requests go first, which takes a round trip.
     *     No read begins if those in flight are likely to reach {@code maxBytes}
     * @param request is given its number, and reports the size of its answer
     * @param then receives how many were begun, once all of these have ended
     */
    public static void untilFull(
            int count, long likelyBytes, long maxBytes, BiConsumer<Integer, LongConsumer> request, IntConsumer then) {
        ReadWindow window = new ReadWindow();
        if (likelyBytes > 0) {
            window.ended(likelyBytes);
        }
        new Object() {
            private int begun;
            private int running;
            private long bytes;

            void goOn() {
                while (begun < count
                        && bytes + running * likelyBytes < maxBytes
                        && running < window.size(MAX_READS_IN_FLIGHT)) {
                    running++;
                    request.accept(begun++, size -> {
                        running--;
                        bytes += size;
                        window.ended(size);
                        goOn();
                    });
                }
                if (running == 0) {
                    then.accept(begun);
                }
            }
        }.goOn();
    }
}
