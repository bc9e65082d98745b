/**
 * Keeps much data in memory in few objects, so that the garbage collector's pauses do not grow with it.
 *
 * <p>A collector stops the node for as long as it takes to trace and copy the live objects, and a decoded state
 * consists of about twenty. So the states that wait for a checkpoint, and those in the cache, are stored as encoded
 * bytes in arrays of a megabyte ({@link Cells}), which the collector neither looks into nor copies. The links that find
 * them lie in the same arrays ({@link PackedMap}, {@link PackedCache}). A request copies and decodes the state that it
 * needs, unless it is still decoded from a request since the last collection. These objects die young.
 *
 * <p>For example, a {@link PackedMap} stores a key of 20 bytes and a value of 300 behind 24 bytes of links, lengths and
 * sequence number. That takes a chain of three cells of 128 bytes, and no Java object. A million such entries take
 * about 370 arrays.
 *
 * <p>The arrays are part of the heap, so the heap's limit bounds them too. The libraries for maps outside the heap are
 * either unordered or depend on {@code sun.misc.Unsafe}, which the JDK is removing.
 */
@NullMarked
package dev.gramme.storage.memory;

import org.jspecify.annotations.NullMarked;
