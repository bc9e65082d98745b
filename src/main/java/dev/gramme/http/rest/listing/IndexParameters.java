package dev.gramme.http.rest.listing;

import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.DroppedBucketCheck;
import dev.gramme.http.rest.RangeParameters;
import dev.gramme.http.rest.RequestOptionsParser;
import dev.gramme.http.rest.ValueForm;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.index.IndexQuery;
import dev.gramme.protocol.paging.IndexListing;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.runtime.beans.QuorumLimit;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the query parameters of a listing by a secondary index, such as {@code ?index=city&equals=Rome}.
 *
 * <p>An index covers one or two fields of JSON values. {@code equals} selects by the first field, and {@code from},
 * {@code to} and {@code prefix} narrow the second. A query may also have {@code limit}, {@code values}, {@code reverse}
 * and the options of a read, such as {@code r}. The link to the next page repeats the query and adds {@code after},
 * which is signed together with the query. Even an unsigned one can only skip a part of the query's results.
 *
 * @param after where in the index the previous page ended; null for the first page
 * @param text the raw query string without {@code after}, for the link to the next page
 */
record IndexParameters(
        IndexQuery query, @Nullable Bytes after, int limit, ValueForm values, RequestOptions options, String text) {
    private static final String AFTER = "after";
    private static final Set<String> NAMES =
            Set.of("index", "equals", "from", "to", "through", "prefix", "reverse", "limit", "values", AFTER);

    /** Whether the query of a bucket's listing names an index. */
    static boolean areIn(@Nullable String query) {
        RangeParameters given = new RangeParameters(query, Set.of("index", "equals"), Integer.MAX_VALUE);
        return given.text("index") != null || given.text("equals") != null;
    }

    /** @param text as in the request line, not decoded */
    static IndexParameters parse(String text, BucketProperties bucket, QuorumLimit quorums, Cursors cursors) {
        RangeParameters given = new RangeParameters(text, NAMES, Integer.MAX_VALUE);
        Index index = index(given, bucket);
        if (given.text("equals") == null) {
            throw ProblemKind.BAD_PARAMETER.exception("equals must say which "
                    + index.fields().getFirst() + " to find, as in ?index=" + index.name() + "&equals=Rome");
        }
        IndexQuery query = new IndexQuery(
                bucket.bucket(),
                index,
                given.bytes("equals"),
                bound("from", given.bytes("from"), index),
                bound(given.text("through") == null ? "to" : "through", given.end(), index),
                bound("prefix", given.bytes("prefix"), index),
                given.flag("reverse"));
        String after = given.text(AFTER);
        String limit = given.text("limit");
        return new IndexParameters(
                query,
                after == null || after.isEmpty() ? null : position(cursors.accept(scope(query), after)),
                limit == null
                        ? ListPosition.MAX_LIMIT
                        : RequestOptionsParser.number("limit", limit, 1, ListPosition.MAX_LIMIT),
                ValueForm.parse(given.text("values")),
                options(given.others(), bucket, quorums),
                new RangeParameters(text, Set.of(AFTER), Integer.MAX_VALUE).others());
    }

    /**
     * Parses the options of the read. The entries of an index are written to a majority of their owners, whatever the
     * bucket's W. So a query with {@code quorum=strict} and no {@code r} sees them all by reading a majority.
     */
    private static RequestOptions options(String query, BucketProperties bucket, QuorumLimit quorums) {
        RequestOptions asked = RequestOptionsParser.parse(query, bucket, quorums, null);
        return asked.quorum() == Quorum.STRICT && asked.r() == 0
                ? RequestOptions.FROM_MAJORITY.withTimeoutMillis(asked.timeoutMillis())
                : asked;
    }

    private static Index index(RangeParameters given, BucketProperties bucket) {
        String name = given.bytes("index").text();
        Index index = bucket.indexes().named(name);
        if (index != null) {
            return index;
        }
        DroppedBucketCheck.refuseIfBeingDropped(bucket);
        List<String> names = bucket.indexes().all().stream().map(Index::name).toList();
        String detail = name.isEmpty()
                ? "equals needs the name of an index, as in ?index=city&equals=Rome"
                : "the bucket " + bucket.bucket() + " has no index " + name;
        throw ProblemKind.BAD_PARAMETER.exception(
                detail,
                names.isEmpty()
                        ? "Add one with PUT /v1/buckets/" + bucket.bucket()
                                + " {\"indexes\":{\"city\":[\"/address/city\"]}}."
                        : "Its indexes are " + String.join(", ", names) + ".");
    }

    private static @Nullable Bytes bound(String name, Bytes bound, Index index) {
        if (!bound.isEmpty() && !index.isOrdered()) {
            throw ProblemKind.BAD_PARAMETER.exception(
                    name + " applies to the second field of an index, and " + index.name() + " has only one");
        }
        return bound.isEmpty() ? null : bound;
    }

    private static Bytes position(String text) {
        try {
            return Bytes.of(Base64.getUrlDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw Cursors.refusal("after is not from a listing");
        }
    }

    /** Begins with a slash, unlike the name of a bucket, which is the scope of other cursors. */
    private static Bytes scope(IndexQuery query) {
        ByteWriter out = new ByteWriter(64)
                .u8('/')
                .text(query.bucket())
                .text(query.index().name());
        out.bytes(query.equal())
                .bytes(Objects.requireNonNullElse(query.from(), Bytes.EMPTY))
                .bytes(Objects.requireNonNullElse(query.to(), Bytes.EMPTY))
                .bytes(Objects.requireNonNullElse(query.prefix(), Bytes.EMPTY));
        return out.flag(query.backwards()).toBytes();
    }

    IndexListing.Request request() {
        return new IndexListing.Request(query, after, limit, values != ValueForm.NONE, options);
    }

    /** Returns the query of the page that begins behind this position. */
    String next(Bytes position, Cursors cursors) {
        String cursor = Base64.getUrlEncoder().withoutPadding().encodeToString(position.array());
        return text + '&' + AFTER + '=' + cursors.issue(scope(query), cursor);
    }
}
