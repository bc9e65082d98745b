package dev.gramme.model.version;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys of the recently replaced writes of one key, as part of its {@link VersionSet}. They let a
 * replica recognise a late retry of a write whose version is already gone. Immutable.
 *
 * <p>There is at most one {@linkplain ReplacedWrite entry} for each write. Only the newest {@value #MAX_REPLACED} are
 * kept, and of these only those that are at most a day older than the newest. The {@link ResentWrites}, which were sent
 * to a second coordinator, are extra: {@link #find} knows them, but {@link #size} and the indexes leave them out.
 *
 * <p>A join-semilattice under {@link #union}. The result depends only on the entries that were ever added: an entry
 * that a limit removes from a part of them would also be removed from the whole.
 *
 * <p>A key that is often written has as many entries as the limit allows, and each write copies them on every replica.
 * So they are one array of numbers, not objects.
 */
public final class ReplacedWrites {
    /** The limit of the stored format. A node may keep fewer: see {@link #newest}. */
    public static final int MAX_REPLACED = 32;

    public static final ReplacedWrites NONE = new ReplacedWrites(new long[0]);

    private static final long HALF_A_DAY = HybridLogicalClock.firstOf(RetryWindow.DAY_MILLIS / 2);

    /** Hash of the idempotency key, time, actor and counter of the dot, digest of the value. */
    private static final int FIELDS = 5;

    /** The fields of the oldest entry, then those of the next, and so on. */
    private final long[] fields;

    private final int size;

    private final ResentWrites resent;

    private ReplacedWrites(long[] fields) {
        this(fields, ResentWrites.NONE);
    }

    private ReplacedWrites(long[] fields, ResentWrites resent) {
        this.fields = fields;
        this.resent = resent;
        this.size = fields.length / FIELDS;
    }

    /** Collects a known number of entries, the oldest first. */
    public static final class Builder {
        private final long[] fields;
        private int next;

        public Builder(int size) {
            this.fields = new long[size * FIELDS];
        }

        public void add(long keyHash, long time, long actor, long counter, int valueDigest) {
            fields[next] = keyHash;
            fields[next + 1] = time;
            fields[next + 2] = actor;
            fields[next + 3] = counter;
            fields[next + 4] = valueDigest;
            next += FIELDS;
        }

        /** @return null if the entries are not in order, not of different writes, or beyond one of the two limits */
        public @Nullable ReplacedWrites build() {
            ReplacedWrites built = new ReplacedWrites(fields);
            return built.isBounded() ? built : null;
        }
    }

    private boolean isBounded() {
        // Each later entry sets one bit, chosen by its hash, so that most entries need no search for a duplicate.
        long later = 0;
        for (int i = size - 1; i > 0; i--) {
            later |= 1L << (int) keyHash(i);
            long keyHash = keyHash(i - 1);
            if (compare(i - 1, this, i) >= 0 || ((later & 1L << (int) keyHash) != 0 && hasKeyFrom(i, keyHash))) {
                return false;
            }
        }
        return size <= MAX_REPLACED && (size == 0 || !isTooOld(time(0), time(size - 1)));
    }

    private static boolean isTooOld(long time, long newest) {
        // Unsigned, because the difference of two ordered longs may not fit a signed one.
        return Long.compareUnsigned(newest - time, RetryWindow.DAY_MILLIS << HybridLogicalClock.LOGICAL_BITS) > 0;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public long keyHash(int index) {
        return fields[index * FIELDS];
    }

    public long time(int index) {
        return fields[index * FIELDS + 1];
    }

    public long actor(int index) {
        return fields[index * FIELDS + 2];
    }

    public long counter(int index) {
        return fields[index * FIELDS + 3];
    }

    public int valueDigest(int index) {
        return (int) fields[index * FIELDS + 4];
    }

    /** Returns the entry at {@code index}; the oldest is at 0. */
    public ReplacedWrite get(int index) {
        return new ReplacedWrite(
                keyHash(index), time(index), new Dot(actor(index), counter(index)), valueDigest(index));
    }

    /** Returns the entry for this idempotency key; null if there is none, or if the key is empty. */
    public @Nullable ReplacedWrite find(Bytes idempotencyKey) {
        int index = indexOf(idempotencyKey);
        if (index >= 0) {
            return get(index);
        }
        if (resent.isEmpty() || size == 0 || idempotencyKey.isEmpty()) {
            return null;
        }
        // Later writes may have pushed out the entry of a resent write. That write still counts as replaced, unless it
        // is a day older than the newest entry, after which its idempotency key may be used again.
        ReplacedWrite older = resent.findReplaced(ReplacedWrite.hash(idempotencyKey));
        return older == null || isTooOld(older.time(), Math.max(older.time(), time(size - 1))) ? null : older;
    }

    /** Returns the newest {@code limit} entries, and as many resent writes. Replicas still converge. */
    ReplacedWrites newest(int limit) {
        ReplacedWrites kept = size <= limit ? this : filtered(index -> index >= size - limit);
        return kept.withResent(resent.newest(limit));
    }

    /**
     * Returns the hybrid logical time up to which writes may have been pushed out, if only {@code limit} entries are
     * kept; 0 while there are fewer. {@link #find} may miss a write that was replaced before then.
     */
    public long forgottenTime(int limit) {
        return size < limit ? 0 : time(size - limit);
    }

    public ResentWrites resent() {
        return resent;
    }

    public ReplacedWrites withResent(ResentWrites writes) {
        return writes.equals(resent) ? this : new ReplacedWrites(fields, writes);
    }

    /** Notes which resent writes are replaced, before the ordinary entries that say so are pushed out. */
    ReplacedWrites keepingResent() {
        return resent.isEmpty() ? this : withResent(resent.notingReplaced(keyHash -> hasKeyFrom(0, keyHash)));
    }

    private int indexOf(Bytes idempotencyKey) {
        if (size == 0 || idempotencyKey.isEmpty()) {
            return -1;
        }
        long keyHash = ReplacedWrite.hash(idempotencyKey);
        for (int i = 0; i < size; i++) {
            if (keyHash(i) == keyHash) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Returns the union within the limits. Commutative, associative and idempotent. If one of the two is already the
     * union, it is returned itself.
     */
    public ReplacedWrites union(ReplacedWrites other) {
        return unionOfEntries(other).withResent(resent.union(other.resent));
    }

    private ReplacedWrites unionOfEntries(ReplacedWrites other) {
        if (isEmpty()) {
            return other;
        }
        return isUnionWith(other) ? this : other.isUnionWith(this) ? other : merged(other);
    }

    /**
     * Whether {@code other} adds nothing to these entries, of which there is at least one. Mostly the state that a
     * coordinator sends has all entries of its receiver and a newer one, so nothing must be copied.
     */
    private boolean isUnionWith(ReplacedWrites other) {
        int mine = size - 1;
        for (int theirs = other.size - 1; theirs >= 0; theirs--) {
            while (mine >= 0 && compare(mine, other, theirs) >= 0) {
                mine--;
            }
            if (!hasKeyFrom(mine + 1, other.keyHash(theirs))) {
                // This entry is missing here. It adds nothing only if it is older than all own entries and a limit
                // would drop it, and then so would all that come before it.
                return mine < 0 && (size == MAX_REPLACED || isTooOld(other.time(theirs), time(size - 1)));
            }
        }
        return true;
    }

    private ReplacedWrites merged(ReplacedWrites other) {
        int most = Math.min(MAX_REPLACED, size + other.size);
        long[] merged = new long[most * FIELDS];
        int first = most; // Entries are added from the newest to the oldest.
        int mine = size - 1;
        int theirs = other.size - 1;
        long newest = Math.max(time(mine), other.time(theirs));
        while (first > 0 && (mine >= 0 || theirs >= 0)) {
            boolean isMine = theirs < 0 || (mine >= 0 && compare(mine, other, theirs) >= 0);
            ReplacedWrites source = isMine ? this : other;
            int index = isMine ? mine-- : theirs--;
            if (isTooOld(source.time(index), newest)) {
                break;
            }
            // Skip the entry if the other side's newer or equal one for the same write was taken already.
            boolean isAdded = isMine
                    ? other.hasKeyFrom(theirs + 1, source.keyHash(index))
                    : hasKeyFrom(mine + 1, source.keyHash(index));
            if (!isAdded) {
                System.arraycopy(source.fields, index * FIELDS, merged, --first * FIELDS, FIELDS);
            }
        }
        return new ReplacedWrites(first == 0 ? merged : Arrays.copyOfRange(merged, first * FIELDS, merged.length));
    }

    /** Orders entries by time; the other fields only make the order total. */
    private int compare(int index, ReplacedWrites other, int otherIndex) {
        int order = Long.compare(time(index), other.time(otherIndex));
        if (order == 0) {
            order = Long.compare(keyHash(index), other.keyHash(otherIndex));
        }
        if (order == 0) {
            order = Long.compareUnsigned(actor(index), other.actor(otherIndex));
        }
        if (order == 0) {
            order = Long.compare(counter(index), other.counter(otherIndex));
        }
        return order != 0 ? order : Integer.compareUnsigned(valueDigest(index), other.valueDigest(otherIndex));
    }

    /** Whether an entry at {@code first} or after it is for this idempotency key. */
    private boolean hasKeyFrom(int first, long keyHash) {
        for (int i = first; i < size; i++) {
            if (keyHash(i) == keyHash) {
                return true;
            }
        }
        return false;
    }

    private ReplacedWrites filtered(IntPredicate isKept) {
        return new ReplacedWrites(IntStream.range(0, fields.length)
                .filter(at -> isKept.test(at / FIELDS))
                .mapToLong(at -> fields[at])
                .toArray());
    }

    public ReplacedWrites with(ReplacedWrite entry) {
        long[] one = {
            entry.keyHash(), entry.time(), entry.dot().actor(), entry.dot().counter(), entry.valueDigest()
        };
        // The usual entry is the newest, of a new write, and makes none too old. It is appended without a merge.
        boolean isNewest = size > 0 && entry.time() > time(size - 1);
        if (!isNewest || isTooOld(time(0), entry.time()) || hasKeyFrom(0, entry.keyHash())) {
            return union(new ReplacedWrites(one));
        }
        long[] appended = Arrays.copyOfRange(fields, size == MAX_REPLACED ? FIELDS : 0, fields.length + FIELDS);
        System.arraycopy(one, 0, appended, appended.length - FIELDS, FIELDS);
        return new ReplacedWrites(appended, resent);
    }

    /** Whether the newest entry comes from a clock that was so far ahead that it may have pushed out recent ones. */
    public boolean isFarAhead(long nowMillis) {
        return size > 0 && time(size - 1) - HybridLogicalClock.firstOf(nowMillis) >= HALF_A_DAY;
    }

    /**
     * Takes back recent entries of {@code before}. If the newest entry comes from a clock that was far ahead, they look
     * more than a day old in comparison, and the union has dropped them. With their own times they would be dropped
     * again, so they are dated half a day before the newest, one tick apart to keep their order.
     */
    ReplacedWrites keepingRecent(ReplacedWrites before, long nowMillis) {
        if (!isFarAhead(nowMillis)) {
            return this;
        }
        long newest = time(size - 1);
        ReplacedWrites kept = this;
        for (int i = 0; i < before.size; i++) {
            ReplacedWrite entry = before.get(i);
            boolean isRecent = nowMillis - HybridLogicalClock.millis(entry.time()) <= RetryWindow.DAY_MILLIS;
            if (isRecent
                    && entry.time() < newest
                    && isTooOld(entry.time(), newest)
                    && !hasKeyFrom(0, entry.keyHash())) {
                kept = kept.with(
                        new ReplacedWrite(entry.keyHash(), newest - HALF_A_DAY + i, entry.dot(), entry.valueDigest()));
            }
        }
        return kept;
    }

    /** Returns the same entries without the digests of values, which a backup leaves out. */
    public ReplacedWrites withoutValueDigests() {
        long[] without = new long[fields.length];
        Arrays.setAll(without, at -> at % FIELDS == FIELDS - 1 ? 0 : fields[at]);
        return new ReplacedWrites(without, resent);
    }

    /** Returns the entries whose dots the context's vector covers. A state can be encoded only with these. */
    ReplacedWrites coveredBy(CausalContext context) {
        return filtered(index -> context.contiguousCounterOf(actor(index)) >= counter(index))
                .withResent(resent.filtered(
                        write -> context.contiguousCounterOf(write.dot().actor())
                                >= write.dot().counter()));
    }

    /** Returns all entries except the one for this idempotency key. */
    ReplacedWrites without(Bytes idempotencyKey) {
        int found = indexOf(idempotencyKey);
        ReplacedWrites others = found < 0 ? this : filtered(index -> index != found);
        return others.withResent(resent.filtered(write -> write.keyHash() != ReplacedWrite.hash(idempotencyKey)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReplacedWrites writes
                && Arrays.equals(fields, writes.fields)
                && resent.equals(writes.resent);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(fields);
    }

    @Override
    public String toString() {
        return "ReplacedWrites[entries="
                + IntStream.range(0, size).mapToObj(this::get).toList() + (resent.isEmpty() ? "" : ", " + resent)
                + "]";
    }
}
