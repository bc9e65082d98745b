/**
 * {@code gramme import --table} for whole exports of DynamoDB and for live tables. The decisions are in
 * {@link dev.gramme.protocol.table.ImportPosition} and {@link dev.gramme.protocol.migration.LiveCopy}. The items are
 * written through DynamoDB's API, whose retries act once.
 */
@NullMarked
package dev.gramme.cli.migration;

import org.jspecify.annotations.NullMarked;
