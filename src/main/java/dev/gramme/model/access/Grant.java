package dev.gramme.model.access;

import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of an access key (a client's credential), as an operator granted them. They never change: to allow
 * something else, the operator adds another key.
 *
 * @param name of the key, for people
 * @param buckets names of buckets, and prefixes of names that end with a star; a star alone stands for all buckets. A
 *     slash and a prefix may follow, as in {@code carts/alice-*}, to allow only the stored keys that begin with it
 *     ({@link Scope})
 * @param endsMillis the wall-clock time at which the key expires, or {@link #NEVER}
 * @param requestsPerSecond the most that each node serves; 0 if there is no limit
 * @param bytesPerSecond the most that each node takes and sends; 0 if there is no limit
 * @param certificate the name in a client's certificate by which the holder is known; empty if the key has secrets
 * @param signs whether the key also has secrets that sign requests to DynamoDB's API
 */
public record Grant(
        String name,
        SortedSet<Permission> rights,
        List<String> buckets,
        long endsMillis,
        int requestsPerSecond,
        long bytesPerSecond,
        String certificate,
        boolean signs) {
    public static final long NEVER = Long.MAX_VALUE;
    /** Stands for all buckets. */
    public static final String ALL = "*";

    public static final int MAX_BUCKETS = 8;

    private static final Pattern CERTIFICATE = Pattern.compile("[^\\p{Cntrl}]{0,256}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    public Grant {
        rights = Collections.unmodifiableSortedSet(new TreeSet<>(rights));
        buckets = List.copyOf(buckets);
    }

    /** A key with secrets, without expiry or rate limits. */
    public Grant(String name, Collection<Permission> rights, List<String> buckets) {
        this(name, new TreeSet<>(rights), buckets, NEVER, 0, 0, "", false);
    }

    /** Grants everything, as for the first key of a cluster. */
    public static Grant everything(String name) {
        return new Grant(name, List.of(Permission.values()), List.of(ALL));
    }

    /**
     * Whether the holder has {@code permission} for all keys of a bucket.
     *
     * @param bucket null for what concerns all buckets, or the cluster
     */
    public boolean allows(Permission permission, @Nullable String bucket) {
        return allows(permission, bucket, Bytes.EMPTY);
    }

    /**
     * Whether the holder has {@code permission} for all keys of a bucket that begin with {@code beginning}. So it
     * answers for a single key, and for a listing.
     *
     * @param bucket null for what concerns all buckets, or the cluster
     */
    public boolean allows(Permission permission, @Nullable String bucket, Bytes beginning) {
        if (permission == Permission.METRICS) {
            // The metrics belong to no bucket.
            return rights.contains(permission) || allows(Permission.ADMIN, null);
        }
        if (rights.contains(permission)) {
            String name = bucket == null ? "" : bucket;
            for (int i = 0; i < buckets.size(); i++) {
                if (Scope.covers(buckets.get(i), name, beginning)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the holder may see the traffic of a bucket, or with null, that of all buckets. */
    public boolean showsTrafficOf(@Nullable String bucket) {
        String name = bucket == null ? "" : bucket;
        return allows(Permission.METRICS, null)
                && buckets.stream().anyMatch(scope -> Scope.covers(scope, name, Bytes.EMPTY));
    }

    /** Returns the prefixes to whose keys {@code permission} is limited in a bucket, percent-encoded. */
    public List<String> prefixes(Permission permission, String bucket) {
        return rights.contains(permission)
                ? buckets.stream()
                        .filter(scope -> Scope.hasPrefix(scope) && Scope.isIn(scope, bucket))
                        .map(Scope::prefix)
                        .toList()
                : List.of();
    }

    /** Whether the permissions are limited to a prefix of keys anywhere. Older versions do not know such a limit. */
    public boolean hasPrefixes() {
        return buckets.stream().anyMatch(Scope::hasPrefix);
    }

    /** Returns why this grant is invalid, as text for the operator; empty if it is valid. */
    public Optional<Rejection> rejection() {
        if (!NAME.matcher(name).matches()) {
            return Rejection.of(
                    "a key's name has 1 to 64 letters, digits, dots, dashes or underscores, not '" + name + "'");
        }
        if (rights.isEmpty()) {
            return Rejection.of("a key needs at least one permission: " + Permission.names());
        }
        if (buckets.isEmpty() || buckets.size() > MAX_BUCKETS) {
            return Rejection.of("a key is for 1 to " + MAX_BUCKETS + " buckets or prefixes of buckets, not "
                    + buckets.size() + ". A name with a star at its end matches all buckets with that prefix, and "
                    + ALL + " for all");
        }
        for (String bucket : buckets) {
            Optional<Rejection> rejection = Scope.rejection(bucket);
            if (rejection.isPresent()) {
                return rejection;
            }
        }
        if (rights.contains(Permission.ADMIN) && hasPrefixes()) {
            return Rejection.of("the permission " + Permission.ADMIN.text()
                    + " is for whole buckets: create another key for the prefix");
        }
        if (!CERTIFICATE.matcher(certificate).matches()) {
            return Rejection.of("'" + certificate
                    + "' can't be the name in a certificate: at most 256 characters, and no line break");
        }
        if (signs && !certificate.isEmpty()) {
            return Rejection.of(
                    "a key for a certificate has no secret, and can't sign: make another key for DynamoDB's API");
        }
        return requestsPerSecond < 0 || bytesPerSecond < 0
                ? Rejection.of("a limit can't be negative")
                : Optional.empty();
    }
}
