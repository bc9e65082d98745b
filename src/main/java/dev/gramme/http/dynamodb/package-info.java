/**
 * DynamoDB's API, as {@code POST /} with JSON 1.0 and Signature Version 4. It translates requests to the reads, writes
 * and listings that the REST API uses, and shares that API's clients, limits and metrics. The packages {@code table}
 * and {@code expression} decide what items and expressions mean.
 *
 * <p>{@link Endpoint} takes a request and finds its operation. Each operation checks its parameters in AWS's order:
 * first their form ({@code Input}), then their combinations, then the expressions, then whether the table exists, and
 * last what depends on the table.
 *
 * <p>The package {@code item} decides the steps of a write, and {@link ItemStore} carries them out.
 */
@NullMarked
package dev.gramme.http.dynamodb;

import org.jspecify.annotations.NullMarked;
