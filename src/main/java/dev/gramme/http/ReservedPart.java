package dev.gramme.http;

import dev.gramme.model.request.Reservation;
import org.jspecify.annotations.Nullable;

/** A part of a request's memory: see {@link Reservation#part}. All parts of a request share one lock. */
final class ReservedPart implements Reservation {
    /** G1 gives an array of this size whole regions of its own, so a value of 1 MiB takes two in a small heap. */
    private static final long HUMONGOUS_BYTES = 512 << 10;

    /** For the most such values that one key holds. */
    private static final long MAX_WASTED_BYTES = 4 << 20;

    private final BodyMemory.Share share;
    private final @Nullable ReservedPart parent;
    private final long fullBytes;
    private long heldBytes;
    private long chargedBytes;
    private boolean isReleased;

    /** A window that has found no room stays shut. Otherwise each further value would be read only to be dropped. */
    private boolean isShut;

    ReservedPart(BodyMemory.Share share, @Nullable ReservedPart parent, long fullBytes) {
        this.share = share;
        this.parent = parent;
        this.fullBytes = fullBytes;
    }

    @Override
    public boolean take(long sizeBytes) {
        synchronized (share) {
            return take(
                    sizeBytes,
                    sizeBytes < HUMONGOUS_BYTES ? sizeBytes : sizeBytes + Math.min(sizeBytes, MAX_WASTED_BYTES));
        }
    }

    private boolean take(long sizeBytes, long charge) {
        if (isReleased || isShut || heldBytes >= fullBytes) {
            return false;
        }
        boolean fits = parent == null ? share.take(charge) : parent.take(sizeBytes, charge);
        isShut = !fits && fullBytes != Long.MAX_VALUE;
        if (fits) {
            heldBytes += sizeBytes;
            chargedBytes += charge;
        }
        return fits;
    }

    @Override
    public Reservation part(long partFullBytes) {
        return new ReservedPart(share, this, partFullBytes);
    }

    @Override
    public void release() {
        synchronized (share) {
            giveBack(heldBytes, chargedBytes);
            isReleased = true;
        }
    }

    private void giveBack(long sizeBytes, long charge) {
        if (isReleased) {
            return;
        }
        heldBytes -= sizeBytes;
        chargedBytes -= charge;
        if (parent == null) {
            share.giveBack(charge);
        } else {
            parent.giveBack(sizeBytes, charge);
        }
    }
}
