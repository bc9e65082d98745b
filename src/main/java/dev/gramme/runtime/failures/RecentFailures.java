package dev.gramme.runtime.failures;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The operations that have failed in one way at one node.
 *
 * @param inWindow their number in the last {@value #WINDOW_SECONDS} seconds
 * @param spanSeconds between the first and the last of them in the last minute
 * @param groups the largest ones
 */
@RegisterForReflection
public record RecentFailures(FailureType type, long inWindow, long inMinute, int spanSeconds, List<Group> groups) {
    public static final int WINDOW_SECONDS = 20;

    /**
     * The failures of one sender in a bucket or table, with the latest explanation. Unknown or hidden texts are empty.
     *
     * @param sender such as "the key shop", or an address
     * @param inMinute may be too low if there are many groups
     */
    @RegisterForReflection
    public record Group(String bucket, String sender, long inMinute, long ageSeconds, String detail, String hint) {}

    /** Returns the view of a reader who may see some buckets, but no keys, senders or parts of requests. */
    public RecentFailures limitedTo(Predicate<String> isBucketShown) {
        List<Group> shown = groups.stream()
                .filter(group -> isBucketShown.test(group.bucket))
                .map(group -> new Group(
                        group.bucket, "", group.inMinute, group.ageSeconds, publicDetail(group), type.remedy()))
                .toList();
        return new RecentFailures(type, inWindow, inMinute, spanSeconds, shown);
    }

    /** The cluster's own failures quote no request, and write a key as {@code bucket/key}. */
    private String publicDetail(Group group) {
        return type.isRefusal() || group.detail.contains("/") || group.detail.contains("…") ? "" : group.detail;
    }
}
