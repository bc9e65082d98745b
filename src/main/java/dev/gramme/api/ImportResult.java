package dev.gramme.api;

import io.quarkus.runtime.annotations.RegisterForReflection;

/**
 * The result of {@code gramme import}.
 *
 * @param records the number of entries that are in the bucket now
 * @param upToDate the number of these that were there before
 * @param skipped the number of entries that were not valid
 * @param kept the number of keys that keep other values, so that the entry was not written
 * @param expired the number of entries that have expired since they were exported
 * @param repeated the number of entries with the key and sort key of an earlier one, not counted in {@code records}
 */
@RegisterForReflection
public record ImportResult(
        String bucket, long records, long upToDate, long skipped, long kept, long expired, long repeated) {}
