/**
 * Requests with many operations. Those of a batch ({@link BatchResource}) succeed or fail independently, and those of a
 * transaction ({@link TransactionResource}) together. Both translate each operation into a request of
 * {@link dev.gramme.http.rest.kv}, so that it is checked by the same rules as a single request.
 */
@NullMarked
package dev.gramme.http.rest.batch;

import org.jspecify.annotations.NullMarked;
