package dev.gramme.http;

import java.util.Locale;

/** The operations that have their own request metrics. The names are values of the metrics' label {@code operation}. */
public enum MeasuredOperation {
    GET,
    HEAD,
    PUT,
    POST,
    DELETE,
    PATCH,
    RENEW,
    BATCH,
    TRANSACTION,
    BULK_DELETE,
    EXPLAIN,
    LIST,
    LIST_BUCKETS,
    /** Also DynamoDB's GetRecords. */
    CHANGES,
    BUCKET_GET,
    BUCKET_PUT,
    BUCKET_DROP,
    CLUSTER,
    CLUSTER_CHANGE,
    BACKUP,
    RESTORE,
    ECHO,
    /** Any other operation of DynamoDB's API. */
    DYNAMODB;

    String tag() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether it should never take a second. */
    boolean isBrief() {
        return switch (this) {
            case GET, HEAD, PUT, POST, DELETE, PATCH, RENEW, DYNAMODB -> true;
            default -> false;
        };
    }
}
