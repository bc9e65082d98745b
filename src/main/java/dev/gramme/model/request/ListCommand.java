package dev.gramme.model.request;

import dev.gramme.model.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request that is not about a single key, usually for one page of a listing in one partition. The caller walks
 * through the partitions itself. {@link ListOutcome} answers it.
 */
public sealed interface ListCommand {
    int partition();

    /** Asks for a page of a listing, in one partition. */
    sealed interface Page extends ListCommand {
        RequestOptions options();

        /** Returns the bucket whose keys are listed; empty for a listing of buckets. */
        default String bucket() {
            return switch (this) {
                case Keys keys -> keys.range().bucket();
                case Sorted sorted -> sorted.keys().bucket();
                case Buckets buckets -> "";
            };
        }
    }

    /**
     * Asks for the same page of many partitions, with one message to each node. A <em>survey</em> is a shortcut for
     * partitions that hold little or nothing: it may leave out any of them, and the caller lists those one by one.
     *
     * @param first the page of the first partition
     * @param end the partition before which the survey ends
     */
    record Survey(Page first, int end) implements ListCommand {
        @Override
        public int partition() {
            return first.partition();
        }
    }

    /**
     * Asks all members how far they have numbered their writes: the last dot of each of their actors. A background
     * delete uses the answer to tell the versions that exist now from those that are written later.
     *
     * @param partition any partition. It only selects the data loop of this node that sends the questions
     */
    record Dots(int partition) implements ListCommand {}

    /**
     * Asks all members for the values in a range that they keep as hints, which a listing of the owners may miss.
     *
     * @param after the last key of the page before; null at the beginning
     */
    record Hinted(int partition, KeyRange range, @Nullable Key after) implements ListCommand {}

    /**
     * Lists the items of a DynamoDB table that may have expired, without their values. This node's replica alone
     * answers, so the list may be outdated.
     *
     * @param attribute holds an item's time to live
     * @param writerDelayMillis by how much the loop should delay writers, because expiry can't keep up with them
     */
    record ExpiredItems(
            int partition, KeyRange range, int limit, String attribute, long wallMillis, int writerDelayMillis)
            implements ListCommand {}

    /**
     * Asks which DynamoDB tables may have {@link ExpiredItems} in the partition, so that the others need no request of
     * their own. This node's replica alone answers.
     *
     * @param tables in the order of their buckets; not empty
     */
    record DueTables(int partition, List<ExpiringTable> tables, long wallMillis) implements ListCommand {}

    /** @param attribute holds an item's time to live */
    record ExpiringTable(KeyRange range, String attribute) {
        public String bucket() {
            return range.bucket();
        }
    }

    /**
     * Lists keys of one bucket.
     *
     * @param limit the most keys in the page, at least 1
     * @param values whether to read the values too
     * @param memory is charged for the page, which ends early if there is no room for a value
     */
    record Keys(int partition, KeyRange range, int limit, boolean values, RequestOptions options, Reservation memory)
            implements Page {
        public Keys(int partition, KeyRange range, int limit, boolean values, RequestOptions options) {
            this(partition, range, limit, values, options, Reservation.UNCOUNTED);
        }
    }

    /**
     * Lists the items of one partition key of a DynamoDB table with their values, in the order of an attribute.
     *
     * @param keys its range and the names in its outcome are positions ({@code model.table.ItemPositions}). Its
     *     quorum must be strict, and a majority in a strong table
     */
    record Sorted(Keys keys, String attribute) implements Page {
        @Override
        public int partition() {
            return keys.partition();
        }

        @Override
        public RequestOptions options() {
            return keys.options();
        }
    }

    /**
     * Lists the buckets that have keys in the partition, with their sizes as one replica estimates them.
     *
     * @param after the last bucket of the page before; empty at the beginning
     */
    record Buckets(int partition, String after, RequestOptions options) implements Page {}
}
