package dev.gramme.api;

import io.quarkus.runtime.annotations.RegisterForReflection;

/**
 * The result of importing or verifying an export of DynamoDB, or a live table.
 *
 * @param export its ARN, or that of the live table's stream
 * @param asOf the moment whose state the export gives
 * @param missing with {@code --verify}, the items of the export that the table lacks
 * @param different likewise, those that have other attributes
 * @param extra likewise, the items that the table should not have
 */
@RegisterForReflection
public record MigrationResult(
        String table, String export, String asOf, long records, long missing, long different, long extra) {}
