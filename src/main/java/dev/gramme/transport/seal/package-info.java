/** Authenticates the batches that nodes send each other, with the cluster key. See {@link MessageSeal}. */
@NullMarked
package dev.gramme.transport.seal;

import org.jspecify.annotations.NullMarked;
