package dev.gramme.tools.location;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The body of an answer, which fails if it stalls or only trickles. Waiting for bytes uses up an allowance, and the
 * bytes that arrive refill it. The time between reads does not count, because an import may pause for long.
 */
final class TimedBody extends InputStream {
    private static final long LEAST_BYTES_PER_SECOND = 4 << 10;

    private final InputStream in;
    private final long timeoutNanos;
    private long leftNanos;

    /** @param in closing it must end a read that waits */
    TimedBody(InputStream in, Duration timeout) {
        this.in = in;
        this.timeoutNanos = timeout.toNanos();
        this.leftNanos = timeoutNanos;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public int read(byte[] bytes, int offset, int length) throws IOException {
        long beganNanos = System.nanoTime();
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        inTime.completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS).thenAccept(this::closeUnless);
        try {
            int read = in.read(bytes, offset, length);
            if (inTime.complete(true)) {
                long earnedNanos = TimeUnit.SECONDS.toNanos(Math.max(0, read)) / LEAST_BYTES_PER_SECOND;
                leftNanos = Math.min(timeoutNanos, leftNanos - (System.nanoTime() - beganNanos) + earnedNanos);
                return read;
            }
        } catch (IOException e) {
            if (inTime.complete(true)) {
                throw new IOException("the answer was cut off", e);
            }
        }
        throw new IOException("the answer has stalled");
    }

    private void closeUnless(boolean isInTime) {
        try {
            if (!isInTime) {
                in.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
