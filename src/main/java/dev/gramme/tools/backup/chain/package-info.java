/**
 * The files of the chains that {@link dev.gramme.protocol.backup.chain} explains.
 *
 * <p>A file is a series of <em>blocks</em>, each compressed, encrypted and checksummed on its own: pages of states,
 * then the changes to the index, and last the {@link TableOfContents}. A block has one bucket or a few small ones. So a
 * reader fetches only the buckets that it needs, and a bad byte in a page costs only that page. In the other blocks it
 * costs nothing, because they end with a {@link Parity}.
 *
 * <p>The manifest points to the last table of contents of a chain, and each table to the one before it, so a manifest
 * does not grow with its chains. The names of the files repeat these links ({@link DataFiles}).
 */
@NullMarked
package dev.gramme.tools.backup.chain;

import org.jspecify.annotations.NullMarked;
