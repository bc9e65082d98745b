/**
 * Runs {@link dev.gramme.protocol.erasure} in a node: {@link ErasureLoop} polls the other nodes and passes each step to
 * the data loops or the storage, and {@link ErasureText} puts the result into words for operators.
 */
@NullMarked
package dev.gramme.runtime.erasure;

import org.jspecify.annotations.NullMarked;
