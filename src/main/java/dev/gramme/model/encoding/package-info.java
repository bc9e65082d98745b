/**
 * The binary encoding that messages, files and documents are built from. {@link ByteReader} trusts no length, so
 * malformed input always ends in a {@link MalformedException}.
 */
@NullMarked
package dev.gramme.model.encoding;

import org.jspecify.annotations.NullMarked;
