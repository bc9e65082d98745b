/**
 * Compresses the blocks and large values of partition files, in Marc Lehmann's LZF format. Files are copied between
 * nodes as they are stored, so every release since 0.5 must be able to read the result.
 */
@NullMarked
package dev.gramme.storage.compression;

import org.jspecify.annotations.NullMarked;
