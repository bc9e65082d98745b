/**
 * The changes of buckets that the REST API and DynamoDB's API both offer, so that both make them in the same way:
 * {@linkplain TableChanges changing a table}, and {@linkplain NewStreams beginning a change stream}.
 *
 * <p>For example, a client deletes the table {@code orders} and creates it again. Each step is a compare-and-set on
 * which the nodes agree. The new table gets a bucket of its own, so it never shows the items of the old one.
 */
@NullMarked
package dev.gramme.http.catalogue;

import org.jspecify.annotations.NullMarked;
