/**
 * Reads the pages of DynamoDB's Query and Scan, and of PartiQL's SELECT. {@link Walks} chooses an iterator over the
 * items, which reads them through a {@link TableReader}. An {@link ItemPage} filters them and decides where the page
 * ends. Nothing is kept between pages: the next one begins after the key of the last item that was examined.
 */
@NullMarked
package dev.gramme.protocol.query;

import org.jspecify.annotations.NullMarked;
