/**
 * {@code gramme import --table} for whole exports of DynamoDB. {@link dev.gramme.protocol.table.ImportPosition} decides
 * which export a table may take. The items are written through DynamoDB's API, whose retries act once.
 */
@NullMarked
package dev.gramme.cli.migration;

import org.jspecify.annotations.NullMarked;
