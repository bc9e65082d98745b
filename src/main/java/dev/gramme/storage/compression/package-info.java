/**
 * Compresses the blocks and large values of partition files, in Marc Lehmann's LZF format. Files are copied between
 * nodes as they are stored, so every release since 0.5 must be able to read the result.
 *
 * <p>For example, a block of 4,096 bytes that shrinks to 1,500 is stored as the number 4,096 and those 1,500 bytes. One
 * that shrinks only to 3,900 saves less than an eighth, and is stored as the number 0 and its original bytes.
 */
@NullMarked
package dev.gramme.storage.compression;

import org.jspecify.annotations.NullMarked;
