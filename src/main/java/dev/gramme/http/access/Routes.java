package dev.gramme.http.access;

import dev.gramme.http.KeyPath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The table of all HTTP paths, with the permission that each method of a path needs. {@link AccessFilter} enforces it,
 * so a new resource needs a line here; without one, only administrators can reach it.
 *
 * <p>A permission is needed for the bucket that the path names, or for all buckets if it names none.
 */
public final class Routes {
    /** DynamoDB's API with the credentials of the REST API, because the console's user has no AWS secret. */
    public static final String TABLES_OF_CONSOLE = "/console/dynamodb";

    /** Tells the commands which bucket holds a table. */
    public static final String TABLE_BY_NAME = "/console/table";

    static final String WHOAMI = "/v1/whoami";

    /**
     * A path pattern, with the permission that each of its methods needs. In the pattern, a name in braces matches any
     * one segment, and {@code **} the rest of the path. {@code GET} stands for {@code HEAD} too.
     */
    record Route(String path, Map<String, Need> needs) {
        private static final String BUCKET = "{bucket}";

        /** Returns null if the path does not support the method. {@code OPTIONS} only tells which ones it does. */
        @Nullable
        Need need(String method) {
            return method.equals("OPTIONS") ? Need.ANY_KEY : needs.get(method.equals("HEAD") ? "GET" : method);
        }

        /** Whether {@code actual}, without a slash at its end, is one of these paths. */
        private boolean matches(String[] actual) {
            String[] pattern = path.split("/", -1);
            boolean rest = pattern[pattern.length - 1].equals("**");
            if (rest ? actual.length < pattern.length : actual.length != pattern.length) {
                return false;
            }
            for (int i = 0; i < pattern.length - (rest ? 1 : 0); i++) {
                if (!pattern[i].startsWith("{") && !pattern[i].equals(actual[i])) {
                    return false;
                }
            }
            return true;
        }

        /** The segment of the path that names the bucket, as the client wrote it; null if there is none. */
        @Nullable
        String bucket(String actual) {
            String[] pattern = path.split("/", -1);
            for (int i = 0; i < pattern.length; i++) {
                if (pattern[i].equals(BUCKET)) {
                    return actual.split("/", -1)[i];
                }
            }
            return null;
        }
    }

    private static final String KEY = "/{key}";
    private static final String SORT = "/{sort}";
    /** The segments of a path before the key, such as {@code v1}, {@code kv} and the bucket. */
    private static final int KEPT_BEFORE_KEY = 3;

    private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

    /** In the order of their declaration. */
    final Map<String, Route> byPath = new LinkedHashMap<>();
    /** The routes of keys, which are found without a search. */
    final Route key;

    final Route bucket;
    final Route explain;

    public Routes() {
        key = declare(
                "/v1/kv/{bucket}/{key}",
                Map.of("GET", Need.READ, "PUT", Need.WRITE, "PATCH", Need.WRITE, "DELETE", Need.WRITE));
        declare(key.path() + SORT, key.needs());
        bucket = declare(
                "/v1/kv/{bucket}", Map.of("GET", Need.READ_SOME, "POST", Need.WRITE, "DELETE", Need.WRITE_SOME));
        declare("/v1/changes/{bucket}", Map.of("GET", Need.READ));
        declare("/v1/deletes/{bucket}", Map.of("GET", Need.READ_SOME));
        declare("/v1/deletes/{bucket}/{id}", Map.of("GET", Need.READ_SOME, "DELETE", Need.WRITE_SOME));
        // Each operation needs the permission that it would need alone: see BatchPlan.
        declare("/v1/batch", Map.of("POST", Need.ANY_KEY));
        declare("/v1/transactions", Map.of("POST", Need.ANY_KEY));
        explain = declare("/v1/explain/{bucket}/{key}", Map.of("GET", Need.READ));
        declare(explain.path() + SORT, explain.needs());
        // The permission depends on the prefix: see BucketListings.
        declare("/v1/buckets", Map.of("GET", Need.ANY_KEY));
        declare("/v1/buckets/{bucket}", Map.of("GET", Need.READ_SOME, "PUT", Need.ADMIN, "DELETE", Need.ADMIN));

        declare("/v1/ring", Map.of("GET", Need.ANY_KEY));
        declare("/v1/ring/node", Map.of("GET", Need.NOTHING));
        declare("/v1/cluster/members", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/status", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/doctor", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/doctor/probes", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/doctor/bundle", Map.of("GET", Need.ADMIN));
        declare("/v1/cluster/ring", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/load", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/history", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/upkeep", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/settings", Map.of("GET", Need.ADMIN));
        declare("/v1/cluster/top", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/plan", Map.of("GET", Need.METRICS));
        declare("/v1/cluster/join", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/leave", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/replace", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/remove", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/evict", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/weight", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/zone", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/replicas", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/commit", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/cancel", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/raise-version", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/hold-version", Map.of("POST", Need.ADMIN));
        declare("/v1/cluster/repair", Map.of("GET", Need.METRICS, "POST", Need.ADMIN));
        declare("/v1/cluster/erasure", Map.of("GET", Need.METRICS, "POST", Need.ADMIN));
        declare("/v1/cluster/losses", Map.of("GET", Need.METRICS, "DELETE", Need.ADMIN));
        declare("/v1/cluster/scrub", Map.of("GET", Need.METRICS, "POST", Need.ADMIN, "DELETE", Need.ADMIN));

        declare("/v1/backup", Map.of("GET", Need.ADMIN));
        declare("/v1/backup/catalogue", Map.of("GET", Need.ADMIN));
        declare("/v1/backup/pages", Map.of("GET", Need.ADMIN));
        declare("/v1/backup/{partition}", Map.of("GET", Need.ADMIN));
        declare("/v1/backups/snapshots/{id}", Map.of("POST", Need.ADMIN));
        declare("/v1/backups/reports", Map.of("POST", Need.ADMIN));
        declare("/v1/backups/keys", Map.of("POST", Need.ADMIN, "PUT", Need.ADMIN));
        declare("/v1/restore", Map.of("POST", Need.ADMIN));

        declare("/v1/keys", Map.of("GET", Need.ADMIN, "POST", Need.ADMIN));
        declare("/v1/keys/{name}", Map.of("PATCH", Need.ADMIN, "DELETE", Need.ADMIN));
        declare("/v1/keys/{name}/rotate", Map.of("POST", Need.ADMIN));

        declare("/v1/audit", Map.of("GET", Need.ADMIN));

        declare(WHOAMI, Map.of("GET", Need.ANY_KEY));
        declare("/v1/echo", Map.of("GET", Need.ANY_KEY));
        // Each operation checks the permissions for its table.
        declare(TABLES_OF_CONSOLE, Map.of("POST", Need.ANY_KEY));
        declare(TABLE_BY_NAME, Map.of("GET", Need.ANY_KEY));

        // The console's static files are public. The API requests that it makes need an access key as usual.
        for (String path : List.of("/console", "/console/**", "/_static/lit-html/**", "/webjars/uplot/**")) {
            declare(path, Map.of("GET", Need.NOTHING));
        }

        // Quarkus's own routes. Orchestrators ask the first ones, and have no key.
        declare("/q/health", Map.of("GET", Need.NOTHING));
        declare("/q/health/live", Map.of("GET", Need.NOTHING));
        declare("/q/health/ready", Map.of("GET", Need.NOTHING));
        declare("/q/health/started", Map.of("GET", Need.NOTHING));
        declare("/q/health/**", Map.of("GET", Need.METRICS));
        declare("/q/metrics", Map.of("GET", Need.METRICS));
        for (String form : List.of("", ".json", ".yaml", ".yml")) {
            declare("/q/openapi" + form, Map.of("GET", Need.ANY_KEY));
        }
        declare("/q/swagger-ui", Map.of("GET", Need.ANY_KEY));
        declare("/q/swagger-ui/**", Map.of("GET", Need.ANY_KEY));
    }

    private Route declare(String path, Map<String, Need> needs) {
        Route route = new Route(path, needs);
        byPath.put(path, route);
        return route;
    }

    /**
     * Returns a path for the audit log, which must not show the keys of values. Of an unknown path it keeps only the
     * first segment, because somebody may have mistyped the path of a key.
     */
    public String withoutKey(String path) {
        Route route = of(path);
        if (route != null && !route.path().contains(KEY)) {
            return path;
        }
        int end = 0;
        for (int kept = route == null ? 1 : KEPT_BEFORE_KEY; kept > 0 && end >= 0; kept--) {
            end = path.indexOf('/', end + 1);
        }
        return end < 0 ? path : path.substring(0, end) + "/…";
    }

    /** Returns the segment of a path that names a bucket, or an empty text. */
    public String bucketIn(String path) {
        Route route = of(path);
        return route == null ? "" : Objects.requireNonNullElse(route.bucket(path), "");
    }

    /** Returns the methods of a path, as the header {@code Allow} lists them. */
    public String allowedMethods(String path) {
        boolean isKey = path.startsWith(KeyPath.KV) && path.indexOf('/', KeyPath.KV.length()) >= 0;
        Route route = isKey ? key : of(path);
        return METHODS.stream()
                .filter(method -> route != null && route.need(method) != null)
                .collect(Collectors.joining(", "));
    }

    /**
     * Finds the routes of a request's path.
     *
     * @param path as the routers see it, without the query
     * @return null if none is declared
     */
    @Nullable
    Route of(String path) {
        Route exact = byPath.get(path);
        if (exact != null) {
            return exact;
        }
        String[] segments = (path.endsWith("/") ? path.substring(0, path.length() - 1) : path).split("/", -1);
        for (Route route : byPath.values()) {
            if (route.matches(segments)) {
                return route;
            }
        }
        return null;
    }
}
