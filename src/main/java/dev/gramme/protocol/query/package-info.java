/**
 * Reads the pages of DynamoDB's Query and Scan, and of PartiQL's SELECT. {@link Walks} chooses an iterator over the
 * items, which reads them through a {@link TableReader}. An {@link ItemPage} filters them and decides where the page
 * ends. Nothing is kept between pages: the next one begins after the key of the last item that was examined.
 *
 * <p>For example, a Query with {@code Limit} 2 asks for a customer's orders, and filters for open ones. The customer
 * has o1, which is closed, and o2 and o3, which are open. A {@link TableWalk} lists o1 and o2. The page counts both
 * against the limit, returns only o2, and names it as the {@code LastEvaluatedKey}. The next request begins a new walk
 * after o2.
 */
@NullMarked
package dev.gramme.protocol.query;

import org.jspecify.annotations.NullMarked;
