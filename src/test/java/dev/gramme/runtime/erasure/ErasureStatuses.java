package dev.gramme.runtime.erasure;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.protocol.erasure.ClusterErasure;
import dev.gramme.protocol.erasure.ErasureSchedule;
import dev.gramme.protocol.erasure.Hold;
import dev.gramme.protocol.erasure.Watermark;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Makes what a node says about erasure, with a deadline of seven days, some days after a requested round. */
public final class ErasureStatuses {
    public static final long WATERMARK =
            Instant.parse("2027-03-01T09:12:40.500Z").toEpochMilli();
    public static final Hold TOMBSTONES = new Hold(Hold.Cause.TOMBSTONES, "customers", WATERMARK, afterDays(1));
    public static final Hold QUARANTINE = new Hold(Hold.Cause.QUARANTINE, "n2", 0, 0);

    private ErasureStatuses() {}

    private static long afterDays(double days) {
        return WATERMARK + Math.round(days * Duration.ofDays(1).toMillis());
    }

    public static ErasureStatus after(double days, Hold... holds) {
        return of(days, true, WATERMARK, holds);
    }

    /** Another round was requested, and has not finished. */
    public static ErasureStatus requested(Hold... holds) {
        return of(1, true, afterDays(1), holds);
    }

    /** The round of {@link #requested} has finished. */
    public static ErasureStatus caughtUp(Hold... holds) {
        return of(new Watermark(WATERMARK, afterDays(1), 1, false), 1, true, afterDays(1), holds);
    }

    static ErasureStatus of(double days, boolean isCurrent, long requestedMillis, Hold... holds) {
        return of(new Watermark(WATERMARK, WATERMARK, 1, false), days, isCurrent, requestedMillis, holds);
    }

    private static ErasureStatus of(
            Watermark watermark, double days, boolean isCurrent, long requestedMillis, Hold... holds) {
        return new ErasureText(
                        ErasureSchedule.of(
                                Duration.ofDays(7).toMillis(),
                                Duration.ofDays(1).toMillis()),
                        afterDays(days))
                .status(new ClusterErasure(watermark, null, List.of(holds)), isCurrent, requestedMillis);
    }
}
