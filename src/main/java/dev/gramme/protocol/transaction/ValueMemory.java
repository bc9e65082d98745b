package dev.gramme.protocol.transaction;

/**
 * A budget for the values that the transactions of one node hold in memory. Each has a {@link Reservation}, which it
 * resizes as it learns the sizes of its values.
 */
final class ValueMemory {
    static final int MAX_BYTES = 32 << 20;

    /**
     * So much is always granted, so that large transactions can't keep small ones out. The limit on the number of
     * transactions bounds the total.
     */
    private static final int SMALL_BYTES = 64 << 10;

    private long reservedBytes;

    Reservation emptyReservation() {
        return new Reservation();
    }

    /** The share of one transaction. */
    final class Reservation {
        private long bytes;

        /** Returns false, and changes nothing, if the budget has no room. Shrinking always succeeds. */
        boolean tryResize(long wantedBytes) {
            if (wantedBytes > Math.max(bytes, SMALL_BYTES) && reservedBytes - bytes + wantedBytes > MAX_BYTES) {
                return false;
            }
            reservedBytes += wantedBytes - bytes;
            bytes = wantedBytes;
            return true;
        }

        /** Whether this share is large and the budget nearly used up, so that an idle holder should release it. */
        boolean isScarce() {
            return bytes > SMALL_BYTES && reservedBytes > MAX_BYTES - Transaction.MAX_BYTES;
        }

        void release() {
            reservedBytes -= bytes;
            bytes = 0;
        }
    }
}
