package dev.gramme.http.rest;

import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.runtime.beans.QuorumLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters of a read: the options of all requests for a key, such as {@code r} and {@code timeout}, and
 * those that say how to answer if the key has several siblings.
 *
 * @param resolve null if the bucket decides
 * @param tombstones whether the answer shows tombstones among the siblings
 * @param conflicts whether the answer shows, for a merged document, the concurrent values of its fields that lost
 */
public record ReadParameters(
        RequestOptions options, @Nullable Resolve resolve, boolean tombstones, boolean conflicts) {
    /** How a read answers several siblings. */
    public enum Resolve {
        /** With all of them. */
        SIBLINGS("siblings"),
        /** With the latest value and a context that covers all of them. */
        LATEST("latest");

        public final String text;

        Resolve(String text) {
            this.text = text;
        }

        public static @Nullable Resolve named(@Nullable Object text) {
            return SIBLINGS.text.equals(text) ? SIBLINGS : LATEST.text.equals(text) ? LATEST : null;
        }
    }

    /** The parameters that only reads have. */
    private static final Set<String> READ_ONLY = Set.of("resolve", "tombstones", "conflicts");

    /** @throws ProblemException as {@link RequestOptionsParser#parse} */
    public static ReadParameters parse(@Nullable String query, BucketProperties bucket, QuorumLimit limit) {
        if (query == null) {
            return new ReadParameters(RequestOptionsParser.parse(null, bucket, limit, null), null, false, false);
        }
        List<String> others = new ArrayList<>();
        Map<String, String> own = new HashMap<>();
        for (String parameter : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            String name = equals < 0 ? parameter : parameter.substring(0, equals);
            if (READ_ONLY.contains(name)) {
                String value = parameter.substring(equals + 1);
                own.put(name, RequestOptionsParser.refuseRepeated(!own.containsKey(name), name, value));
            } else {
                others.add(parameter);
            }
        }
        return new ReadParameters(
                RequestOptionsParser.parse(String.join("&", others), bucket, limit, null),
                resolve(own.get("resolve")),
                flag("tombstones", own.get("tombstones")),
                flag("conflicts", own.get("conflicts")));
    }

    private static @Nullable Resolve resolve(@Nullable String text) {
        Resolve resolve = Resolve.named(text);
        if (text != null && resolve == null) {
            throw ProblemKind.BAD_PARAMETER.exception("resolve must be siblings or latest, not '" + text + "'");
        }
        return resolve;
    }

    /** @param text null if the parameter is not given */
    public static boolean flag(String name, @Nullable String text) {
        if (text == null || text.equals("false")) {
            return false;
        }
        if (!text.equals("true")) {
            throw ProblemKind.BAD_PARAMETER.exception(name + " must be true or false, not '" + text + "'");
        }
        return true;
    }

    public boolean latest(BucketProperties bucket) {
        return resolve == null ? bucket.resolvesToLatest() : resolve == Resolve.LATEST;
    }
}
