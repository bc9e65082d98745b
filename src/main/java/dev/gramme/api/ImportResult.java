package dev.gramme.api;

import io.quarkus.runtime.annotations.RegisterForReflection;

/**
 * The result of {@code gramme import}.
 *
 * @param records the number of records that are in the bucket now
 * @param upToDate the number of these that were there before
 * @param skipped the number of records that were not valid
 * @param kept the number of keys that keep other values, so that the record was not written
 * @param expired the number of records that have expired since they were exported
 * @param repeated the number of records with the key and sort key of an earlier one, not counted in {@code records}
 */
@RegisterForReflection
public record ImportResult(
        String bucket, long records, long upToDate, long skipped, long kept, long expired, long repeated) {}
