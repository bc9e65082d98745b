package dev.gramme.model.bucket;

import dev.gramme.model.version.HybridLogicalClock;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A bucket's change stream that was disabled, or whose DynamoDB table was deleted. The bucket's properties list it for
 * another day, so that its events can still be read.
 *
 * @param time the hybrid logical time of its end
 * @param table as much of its table's definition as readers need; empty if the bucket holds no table
 */
public record EndedStream(ChangeStream stream, long time, String table) {
    public static final int MAX_OF_BUCKET = 32;

    private static final Comparator<EndedStream> BY_END =
            Comparator.comparingLong(EndedStream::time).thenComparing(EndedStream::toString);

    /** Returns the hybrid logical time from which its bucket no longer lists it. */
    public long expiryTime() {
        return time + HybridLogicalClock.firstOf(ChangeStream.KEPT_SECONDS * 1_000L);
    }

    /**
     * Returns the streams of both lists that have not expired, the oldest first. Expiry is measured against the time of
     * the last change of the bucket's properties, not against a clock, so no merge with older properties brings a
     * stream back.
     */
    static List<EndedStream> merge(List<EndedStream> some, List<EndedStream> others, long bucketTime) {
        SortedMap<Long, EndedStream> byId = new TreeMap<>();
        Stream.concat(some.stream(), others.stream())
                .filter(each -> each.expiryTime() > bucketTime)
                .forEach(each -> byId.merge(each.stream.id(), each, BinaryOperator.maxBy(BY_END)));
        return byId.values().stream()
                .skip(Math.max(0, byId.size() - MAX_OF_BUCKET))
                .toList();
    }
}
