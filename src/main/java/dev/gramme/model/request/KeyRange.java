package dev.gramme.model.request;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The part of a bucket that a listing covers, in byte order. A range has one of two forms: all keys with a prefix,
 * perhaps with their records, or {@linkplain #ofRecords some records of one key}. A record is a value beneath a key,
 * named by the key and a sort key ({@link FullName}).
 *
 * @param prefix with which the keys begin; empty for all keys
 * @param from the lowest name in the range, which need not exist
 * @param to the first name above the range; null unless it is of one key, which is the {@code prefix}
 * @param hasRecords whether records belong to the range
 * @param backwards whether the highest name comes first; only for the records of one key
 */
public record KeyRange(
        String bucket,
        Bytes prefix,
        FullName from,
        @Nullable FullName to,
        boolean hasRecords,
        boolean backwards) {
    public KeyRange {
        boolean isRangeOfKeys = to == null && !backwards && (hasRecords || !from.isRecord());
        boolean isRangeOfRecords = to != null
                && hasRecords
                && from.isRecord()
                && from.key().equals(prefix)
                && to.compareTo(behindRecords(prefix)) <= 0;
        if (!isRangeOfKeys && !isRangeOfRecords) {
            throw new IllegalArgumentException("neither a range of keys nor one of records: " + from + " to " + to);
        }
    }

    /**
     * Keys without their records.
     *
     * @param from empty for all keys
     */
    public KeyRange(String bucket, Bytes prefix, Bytes from) {
        this(bucket, prefix, FullName.of(from), null, false, false);
    }

    public static KeyRange all(String bucket) {
        return new KeyRange(bucket, Bytes.EMPTY, Bytes.EMPTY);
    }

    /**
     * Records of one key.
     *
     * @param from the lowest sort key; empty for all
     * @param to the first sort key above the range; null for all
     */
    public static KeyRange ofRecords(String bucket, Bytes key, Bytes from, @Nullable Bytes to, boolean backwards) {
        FullName first = new FullName(key, from.isEmpty() ? from.next() : from);
        return new KeyRange(
                bucket, key, first, to == null ? behindRecords(key) : new FullName(key, to), true, backwards);
    }

    private static FullName behindRecords(Bytes key) {
        return FullName.of(key.next());
    }

    /** The same keys, with their records if the bucket has some. */
    public KeyRange in(BucketProperties properties) {
        return properties.hasRecords() ? new KeyRange(bucket, prefix, from, to, true, backwards) : this;
    }

    public boolean isOfOneKey() {
        return to != null;
    }

    /** The first of the partitions in which the range has names, of Q. */
    public int firstPartition(int partitions) {
        return isOfOneKey() ? new Key(bucket, prefix).token().partition(partitions) : 0;
    }

    /** The partition behind the last of them. */
    public int endPartition(int partitions) {
        return isOfOneKey() ? firstPartition(partitions) + 1 : partitions;
    }

    public Comparator<FullName> order() {
        return backwards ? Comparator.reverseOrder() : Comparator.naturalOrder();
    }

    /** Where a walk over the range begins. Backwards, this name itself is not in the range. */
    public FullName start() {
        if (backwards && to != null) {
            return to;
        }
        return from.key().compareTo(prefix) < 0 ? FullName.of(prefix) : from;
    }

    public boolean contains(Key key) {
        return key.bucket().equals(bucket) && contains(key.fullName());
    }

    public boolean contains(FullName name) {
        return name.key().startsWith(prefix)
                && (hasRecords || !name.isRecord())
                && name.compareTo(from) >= 0
                && (to == null || name.compareTo(to) < 0);
    }

    /** Returns the rest of this range after {@code last}, in the direction of the listing. */
    public KeyRange behind(FullName last) {
        if (backwards) {
            return new KeyRange(bucket, prefix, from, last, true, true);
        }
        return from(
                hasRecords
                        ? new FullName(last.key(), last.sort().next())
                        : FullName.of(last.key().next()));
    }

    /** The same range with another lowest name. */
    public KeyRange from(FullName lowest) {
        return new KeyRange(bucket, prefix, lowest, to, hasRecords, backwards);
    }
}
