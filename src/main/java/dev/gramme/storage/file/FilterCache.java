package dev.gramme.storage.file;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Supplier;

/**
 * Caches the Bloom filters of all partition files. Each SSTable in a file has such filters over its keys' tokens, so
 * that a read can skip the SSTable. They lie in a ring buffer of large arrays, so that the garbage collector has no
 * objects to trace. A new filter overwrites the oldest ones; their handles then answer {@code NOT_CACHED}, and the
 * caller reads and adds the filter again. Thread-safe.
 */
public final class FilterCache {
    /** The handle of no filter. */
    static final long NONE = 0;

    private static final int MAX_ARRAY_BYTES = 1 << 20;
    private static final int LENGTH_BITS = 12;

    public enum Answer {
        ABSENT,
        MAYBE,
        NOT_CACHED
    }

    private final StampedLock lock = new StampedLock();
    private final int arrayBytes;
    private final byte[][] arrays;
    /**
     * The position behind the newest filter. Positions count bytes and never wrap around, so a filter is overwritten
     * once it begins more than the capacity below this.
     */
    private long end;

    /** @param capacityBytes allocated as they are needed */
    public FilterCache(long capacityBytes) {
        this.arrayBytes = Math.clamp(capacityBytes, BloomFilter.MAX_BYTES, MAX_ARRAY_BYTES);
        this.arrays = new byte[Math.clamp(capacityBytes / arrayBytes, 1, Integer.MAX_VALUE)][0];
    }

    /** Returns a handle, which consists of the filter's position and length. */
    public long add(byte[] filter) {
        long sequenceNumber = lock.writeLock();
        try {
            long left = arrayBytes - end % arrayBytes;
            // A filter never spans two arrays, so skip the rest of this one if it does not fit.
            long position = left < filter.length ? end + left : end;
            int array = arrayOf(position);
            if (arrays[array].length == 0) {
                arrays[array] = new byte[arrayBytes];
            }
            System.arraycopy(filter, 0, arrays[array], (int) (position % arrayBytes), filter.length);
            end = position + filter.length;
            return position << LENGTH_BITS | filter.length;
        } finally {
            lock.unlockWrite(sequenceNumber);
        }
    }

    /** Whether a filter lets the token pass. If it is not cached, this reads it and updates its handle. */
    public boolean askOrLoad(AtomicLongArray handles, int filter, long token, Supplier<byte[]> read) {
        Answer answer = ask(handles.get(filter), token);
        if (answer != Answer.NOT_CACHED) {
            return answer == Answer.MAYBE;
        }
        byte[] bits = read.get();
        handles.set(filter, add(bits));
        return BloomFilter.mayContain(bits, 0, bits.length, token);
    }

    public Answer ask(long handle, long token) {
        // Without a lock, a concurrent add() may overwrite the filter during the probe, and a wrong ABSENT would hide a
        // key. So the probe is repeated under the lock if there was one.
        long sequenceNumber = lock.tryOptimisticRead();
        Answer answer = probe(handle, token);
        if (lock.validate(sequenceNumber)) {
            return answer;
        }
        sequenceNumber = lock.readLock();
        try {
            return probe(handle, token);
        } finally {
            lock.unlockRead(sequenceNumber);
        }
    }

    private Answer probe(long handle, long token) {
        long position = handle >>> LENGTH_BITS;
        if (handle == NONE || end - position > (long) arrays.length * arrayBytes) {
            return Answer.NOT_CACHED;
        }
        int length = (int) (handle & (1 << LENGTH_BITS) - 1);
        return BloomFilter.mayContain(arrays[arrayOf(position)], (int) (position % arrayBytes), length, token)
                ? Answer.MAYBE
                : Answer.ABSENT;
    }

    private int arrayOf(long position) {
        return (int) (position / arrayBytes % arrays.length);
    }
}
