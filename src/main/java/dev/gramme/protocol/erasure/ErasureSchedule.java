package dev.gramme.protocol.erasure;

/**
 * When rounds are due, so that the watermark never gets older than {@code afterMillis}. With a deadline of seven days,
 * a round begins when the watermark is five days old, and spreads its rewrites over twelve hours. Remains leave the new
 * watermark a day or two behind, so rounds are three to five days apart.
 *
 * @param afterMillis 0 for no deadline, and no rounds but those that an operator asks for
 */
public record ErasureSchedule(long afterMillis) {
    private long sevenths(int count) {
        return afterMillis * count / 7;
    }

    /** When the oldest data that may not be erased yet must be; 0 if there is no such time. */
    public long deadlineMillis(Watermark watermark) {
        long oldestMillis = watermark.millis() > 0 ? watermark.millis() : watermark.startedMillis();
        return afterMillis == 0 || oldestMillis == 0 ? 0 : oldestMillis + afterMillis;
    }

    /**
     * When the next round is due; 0 for never. While remains hold the watermark back, rounds are still two sevenths
     * apart.
     */
    public long dueMillis(Watermark watermark) {
        long deadlineMillis = deadlineMillis(watermark);
        return deadlineMillis == 0
                ? 0
                : Math.max(
                        deadlineMillis - sevenths(watermark.millis() > 0 ? 2 : 6),
                        watermark.roundMillis() + sevenths(2));
    }

    /** Whether a round should have moved the watermark by now. */
    public boolean isLate(Watermark watermark, long wallMillis) {
        return deadlineMillis(watermark) != 0 && wallMillis >= deadlineMillis(watermark) - sevenths(1);
    }

    long spreadMillis() {
        return sevenths(1) / 2;
    }

    /** The pause between the beginnings of rounds, so that a node in a crash loop does not keep the others scanning. */
    long retryMillis() {
        return afterMillis / 100;
    }
}
