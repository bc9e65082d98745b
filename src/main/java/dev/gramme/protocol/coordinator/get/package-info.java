/**
 * Coordinates a get in an always-writable bucket: hedged reads and read repair (DeCandia et al. 2007, 4.5 and 5). Start
 * with {@code GetOperation}.
 *
 * <p>For example, n1, n2 and n3 own a key, R = 2, and the client asks n4. n4 asks n1 for its state, and n2 for a
 * digest. n1 answers, but n2 is slow, so n4 hedges by asking n3, which turns out to hold an older version. n4 merges
 * the two states, answers the client, and later sends the merged state to n3.
 *
 * <p>The essay of {@link dev.gramme.protocol.coordinator} has the rules and terms that all requests share. In short, a
 * <em>suspect</em> has missed a ping but is not down yet, and a <em>site</em> is a data centre.
 */
@NullMarked
package dev.gramme.protocol.coordinator.get;

import org.jspecify.annotations.NullMarked;
