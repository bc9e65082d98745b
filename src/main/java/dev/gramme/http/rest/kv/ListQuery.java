package dev.gramme.http.rest.kv;

import dev.gramme.http.ProblemKind;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.http.rest.RangeParameters;
import dev.gramme.http.rest.RequestOptionsParser;
import dev.gramme.http.rest.ValueForm;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.Buckets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the query parameters of a listing. Besides those of a read these are {@code prefix}, {@code from}, {@code
 * limit} and {@code values}, for a bucket {@code parts}, and for the records of a key {@code to} and {@code reverse}.
 * Or {@code cursor} alone stands for all of them.
 *
 * @param parts into how many listings to divide the bucket; 0 to answer the first page
 * @param asJson whether the values have the form {@link ValueForm#JSON}
 */
record ListQuery(ListPosition position, int parts, boolean asJson) {
    /** Begins the cursors of a listing with {@code values=json}. No encoded position has a dot. */
    private static final String JSON_CURSOR = "json.";

    private static final int MAX_PARTS = 1_024;
    private static final Set<String> OF_KEYS = Set.of("prefix", "from", "limit", "values", "parts", "cursor");
    private static final Set<String> OF_RECORDS =
            Set.of("prefix", "from", "to", "reverse", "limit", "values", "cursor");

    /**
     * @param query as in the request line, not decoded; null if there is none
     * @param key whose records to list; null for the whole bucket
     */
    static ListQuery parse(
            @Nullable String query, String bucket, @Nullable Bytes key, Buckets buckets, int maxKeyBytes) {
        RangeParameters given = new RangeParameters(query, key == null ? OF_KEYS : OF_RECORDS, maxKeyBytes);
        String cursor = given.text("cursor");
        if (cursor != null) {
            if (given.size() > 1) {
                throw ProblemKind.BAD_PARAMETER.exception(
                        "cursor encodes the whole query, so it can't be combined with other parameters");
            }
            boolean asJson = cursor.startsWith(JSON_CURSOR);
            ListPosition position = ListPosition.decode(
                    cursor.substring(asJson ? JSON_CURSOR.length() : 0), bucket, buckets.partitions());
            if (key != null
                    && !(position.range().isOfOneKey()
                            && position.range().prefix().equals(key))) {
                throw ProblemKind.BAD_PARAMETER.exception("this cursor does not belong to the records of this key");
            }
            return new ListQuery(position, 0, asJson);
        }
        KeyRange range = key == null
                ? new KeyRange(bucket, given.bytes("prefix"), given.bytes("from")).in(buckets.properties(bucket))
                : given.records(bucket, key, given.flag("reverse"));
        String limit = given.text("limit");
        String parts = given.text("parts");
        ValueForm values = ValueForm.parse(given.text("values"));
        ListPosition first = ListPosition.first(
                range,
                limit == null
                        ? ListPosition.MAX_LIMIT
                        : RequestOptionsParser.number("limit", limit, 1, ListPosition.MAX_LIMIT),
                values != ValueForm.NONE,
                RequestOptionsParser.parse(given.others(), buckets.properties(bucket), buckets.replicas(), null),
                buckets.partitions());
        return new ListQuery(
                first,
                parts == null ? 0 : RequestOptionsParser.number("parts", parts, 1, MAX_PARTS),
                values == ValueForm.JSON);
    }

    /** Returns the cursor with which this listing goes on at {@code next}. */
    String cursor(ListPosition next) {
        return (asJson ? JSON_CURSOR : "") + next.encode();
    }
}
