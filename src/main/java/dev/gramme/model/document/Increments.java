package dev.gramme.model.document;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The recent increments of a {@link Tally}. Each has an amount and the counter of its dot, and they are in the order of
 * the counters. They tell what the sum was when a client read it, and what a retried change has added. A busy number
 * has thousands, so they are two parallel arrays. Immutable.
 */
final class Increments {
    static final Increments NONE = new Increments(new long[0], new BigDecimal[0]);

    private final long[] counters;
    private final BigDecimal[] amounts;

    private Increments(long[] counters, BigDecimal[] amounts) {
        this.counters = counters;
        this.amounts = amounts;
    }

    /** Takes ownership of the arrays. The counters are ascending. */
    static Increments of(long[] counters, BigDecimal[] amounts) {
        return counters.length == 0 ? NONE : new Increments(counters, amounts);
    }

    int size() {
        return counters.length;
    }

    long counter(int index) {
        return counters[index];
    }

    BigDecimal amount(int index) {
        return amounts[index];
    }

    /** Returns the index of the increment with this counter; negative if there is none. */
    int find(long counter) {
        return Arrays.binarySearch(counters, counter);
    }

    /** Returns the index of the first increment after this counter. */
    private int firstAfter(long counter) {
        int index = find(counter);
        return index < 0 ? -index - 1 : index + 1;
    }

    /** Returns the sum of the increments after one counter and up to another. */
    BigDecimal sum(long after, long upTo) {
        BigDecimal sum = BigDecimal.ZERO;
        for (int i = firstAfter(after); i < counters.length && counters[i] <= upTo; i++) {
            sum = sum.add(amounts[i]);
        }
        return sum;
    }

    /** Returns how many increments there are after one counter and up to another. */
    int count(long after, long upTo) {
        return Math.max(0, firstAfter(upTo) - firstAfter(after));
    }

    /** Returns the counter of the last increment that is not after this one; 0 if there is none. */
    long lastUpTo(long counter) {
        int next = firstAfter(counter);
        return next == 0 ? 0 : counters[next - 1];
    }

    /**
     * Returns these increments and later ones.
     *
     * @param more each with its amount as {@code sum}, and with ascending counters; those with the same counter are
     *     added up
     */
    Increments plus(List<Tally.Point> more) {
        long[] allCounters = Arrays.copyOf(counters, counters.length + more.size());
        BigDecimal[] allAmounts = Arrays.copyOf(amounts, amounts.length + more.size());
        int size = counters.length;
        for (Tally.Point one : more) {
            if (size > 0 && allCounters[size - 1] == one.counter()) {
                allAmounts[size - 1] = allAmounts[size - 1].add(one.sum());
            } else {
                allCounters[size] = one.counter();
                allAmounts[size++] = one.sum();
            }
        }
        return new Increments(Arrays.copyOf(allCounters, size), Arrays.copyOf(allAmounts, size));
    }

    Increments union(Increments other) {
        if (other.size() == 0 || equals(other)) {
            return this;
        }
        if (size() == 0) {
            return other;
        }
        long[] all = new long[size() + other.size()];
        BigDecimal[] with = new BigDecimal[all.length];
        int size = 0;
        int i = 0;
        int j = 0;
        while (i < size() || j < other.size()) {
            boolean isOwn = j == other.size() || (i < size() && counters[i] <= other.counters[j]);
            long counter = isOwn ? counters[i] : other.counters[j];
            all[size] = counter;
            with[size++] = isOwn ? amounts[i] : other.amounts[j];
            i += i < size() && counters[i] == counter ? 1 : 0;
            j += j < other.size() && other.counters[j] == counter ? 1 : 0;
        }
        return new Increments(Arrays.copyOf(all, size), Arrays.copyOf(with, size));
    }

    Increments without(long counter) {
        int[] kept = IntStream.range(0, size())
                .filter(index -> counters[index] != counter)
                .toArray();
        return kept.length == size()
                ? this
                : of(
                        Arrays.stream(kept).mapToLong(this::counter).toArray(),
                        Arrays.stream(kept).mapToObj(this::amount).toArray(BigDecimal[]::new));
    }

    Increments after(long counter) {
        int first = firstAfter(counter);
        return first == 0
                ? this
                : of(
                        Arrays.copyOfRange(counters, first, counters.length),
                        Arrays.copyOfRange(amounts, first, amounts.length));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Increments increments
                && Arrays.equals(counters, increments.counters)
                && Arrays.equals(amounts, increments.amounts);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(counters);
    }

    @Override
    public String toString() {
        return IntStream.range(0, size())
                .mapToObj(index -> counters[index] + ": " + amounts[index])
                .toList()
                .toString();
    }
}
