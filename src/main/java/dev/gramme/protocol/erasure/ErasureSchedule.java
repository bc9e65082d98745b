package dev.gramme.protocol.erasure;

import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.changes.StoredEvents;

/**
 * When rounds are due, so that the watermark never gets older than {@code afterMillis}. A round begins when four fifths
 * of that time have passed. With the defaults, rounds are 5.6 days apart, less the age of the oldest remains.
 *
 * @param afterMillis 0 for no deadline, and no rounds but those that an operator asks for
 * @param stayMillis the longest time for which any remains must stay
 */
public record ErasureSchedule(long afterMillis, long stayMillis) {
    /** The events of a stream stay longest: for their retention, and then until their purge. */
    public static ErasureSchedule of(long afterMillis, long purgeAgeMillis) {
        return new ErasureSchedule(afterMillis, StoredEvents.PAGE_MILLIS + purgeAgeMillis);
    }

    /** The shortest deadline that can be kept. It is about twice the longest stay, which leaves time for the rounds. */
    public static long shortestMillis(long purgeAgeMillis) {
        return 2 * (RetryWindow.DAY_MILLIS + purgeAgeMillis);
    }

    private long tenths(int count) {
        return afterMillis * count / 10;
    }

    /** When the oldest data that may not be erased yet must be; 0 if there is no such time. */
    public long deadlineMillis(Watermark watermark) {
        long oldestMillis = watermark.millis() > 0 ? watermark.millis() : watermark.startedMillis();
        return afterMillis == 0 || oldestMillis == 0 ? 0 : oldestMillis + afterMillis;
    }

    /**
     * When the next round is due; 0 for never. The first one comes early, because older data may be waiting. While
     * something holds the watermark back, rounds are as far apart as the deadline of all other data allows.
     */
    public long dueMillis(Watermark watermark) {
        long deadlineMillis = deadlineMillis(watermark);
        return deadlineMillis == 0
                ? 0
                : Math.max(
                        watermark.millis() > 0
                                ? deadlineMillis - tenths(2)
                                : watermark.startedMillis() + afterMillis / 7,
                        watermark.roundMillis() + tenths(8) - stayMillis);
    }

    /** Whether a round should have moved the watermark by now. */
    public boolean isLate(Watermark watermark, long wallMillis) {
        return deadlineMillis(watermark) != 0 && wallMillis >= deadlineMillis(watermark) - tenths(1);
    }

    /** Six hours of seven days. */
    long spreadMillis() {
        return afterMillis / 28;
    }

    /** The pause between the beginnings of rounds, so that a node in a crash loop does not keep the others scanning. */
    long retryMillis() {
        return afterMillis / 100;
    }
}
