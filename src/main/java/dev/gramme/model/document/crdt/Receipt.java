package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Stamp;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.RetryWindow;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Identifies one attempt of a change, and recognises its retries.
 *
 * @param keyHash of the idempotency key; 0 if the change has none
 * @param digest a checksum, which tells a retry from another change with the same key
 * @param leadMinutes how far the stamp is ahead of the coordinator's clock. That can be days, because a stamp follows
 *     all earlier ones of its document, which a wrong clock may have dated
 */
record Receipt(long keyHash, short digest, Stamp stamp, long leadMinutes) {
    Receipt(long keyHash, short digest, Stamp stamp) {
        this(keyHash, digest, stamp, /* leadMinutes= */ 0);
    }

    static Receipt of(ReplacedWrite write) {
        return new Receipt(write.keyHash(), (short) write.valueDigest(), new Stamp(write.dot(), write.time()));
    }

    /**
     * After a day, a client may use an idempotency key for another change. A wrong clock can put an attempt's stamp or
     * its coordinator's time that far off, so each must say that a day has passed.
     */
    boolean isWithinDayOf(Receipt other) {
        return datesMillis()
                .anyMatch(own -> other.datesMillis().anyMatch(its -> Math.abs(own - its) <= RetryWindow.DAY_MILLIS));
    }

    private LongStream datesMillis() {
        long stampMillis = HybridLogicalClock.millis(stamp.time());
        return LongStream.of(stampMillis, stampMillis - TimeUnit.MINUTES.toMillis(leadMinutes));
    }

    Dot dot() {
        return stamp.dot();
    }
}
