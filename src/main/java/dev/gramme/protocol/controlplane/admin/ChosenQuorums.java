package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks a planned change of N against the buckets' quorums. A bucket's R and W normally adapt to N, but those that a
 * client has <em>chosen</em>, by setting a number, stay as they are. A chosen quorum above the new N rules the change
 * out. Any other gets a warning, because R + W may no longer exceed N.
 */
final class ChosenQuorums {
    private static final int MAX_NAMED = 10;

    private ChosenQuorums() {}

    /** Returns why the buckets rule out this N; empty if they do not. */
    static Optional<Rejection> rejection(Catalogue buckets, int replicas) {
        List<String> tooHigh = above(buckets, replicas);
        return tooHigh.isEmpty()
                ? Optional.empty()
                : Rejection.of("N = " + replicas + " is less than the quorums of " + inWords(tooHigh)
                        + ": lower them first, or reset them with `gramme bucket set BUCKET --r 0 --w 0`");
    }

    static List<String> warnings(Catalogue buckets, Ring before, Ring after) {
        List<String> chosen = before.replicas() == after.replicas() ? List.of() : above(buckets, /* limit= */ 0);
        return chosen.isEmpty()
                ? List.of()
                : List.of("the quorums of " + inWords(chosen) + " were set explicitly and do not follow N. Strict reads"
                        + " see every strict write only if r + w exceeds " + after.replicas()
                        + ": to reset them, run `gramme bucket set BUCKET --r 0 --w 0` before you commit");
    }

    /** Describes each bucket that has chosen an R or W above {@code limit}. */
    private static List<String> above(Catalogue buckets, int limit) {
        List<String> found = new ArrayList<>();
        for (BucketProperties bucket : buckets.list(Catalogue.Kind.USED)) {
            List<String> quorums = new ArrayList<>();
            if (bucket.isChosen(BucketProperty.R) && bucket.r() > limit) {
                quorums.add("r=" + bucket.r());
            }
            if (bucket.isChosen(BucketProperty.W) && bucket.w() > limit) {
                quorums.add("w=" + bucket.w());
            }
            if (!quorums.isEmpty()) {
                found.add(bucket.bucket() + " (" + String.join(", ", quorums) + ")");
            }
        }
        return found;
    }

    private static String inWords(List<String> buckets) {
        int named = Math.min(MAX_NAMED, buckets.size());
        return (named == 1 ? "bucket " : "buckets ")
                + String.join(", ", buckets.subList(0, named))
                + (named < buckets.size() ? " and " + (buckets.size() - named) + " more" : "");
    }
}
