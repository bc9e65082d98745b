package dev.gramme.storage.sstable;

/**
 * The reason for one of a key's {@link Deadlines}.
 *
 * @param code as it is stored
 */
public record DeadlineCause(int code) {
    /** All versions of the key are deleted or have expired. */
    public static final DeadlineCause PURGE = new DeadlineCause(0);

    /** The first of the key's values that can become stubs expires. */
    public static final DeadlineCause STUB = new DeadlineCause(2);

    /** An item reaches the time in one of its attributes. The code is odd, and so differs from the two above. */
    public static DeadlineCause ofAttribute(String bucket, String attribute) {
        return new DeadlineCause((bucket + '/' + attribute).hashCode() | 1);
    }

    /** Whether the index of these deadlines is ordered by token. That of items is ordered by name. */
    public boolean isIndexedByToken() {
        return equals(PURGE) || equals(STUB);
    }
}
