/**
 * Coordinates a put in an always-writable bucket (DeCandia et al. 2007, 4.5 and 4.6). Start with {@code PutOperation};
 * {@code ForwardedCommand} hands a put to another coordinator.
 *
 * <p>For example, n1, n2 and n3 own a key, W = 2, and n4 forwards its client's put to n1. n1 writes the version, and
 * sends it to n2 and n3. When its own write is durable and n2 has acknowledged, it answers n4. n3 stays silent, so
 * after the replica timeout n1 sends the version to a fallback, as a hint for n3. Had n1 been silent instead, n4 would
 * have forwarded the put to n2.
 *
 * <p>The essay of {@link dev.gramme.protocol.coordinator} has the rules and terms that all requests share. In short, a
 * <em>suspect</em> has missed a ping but is not down yet, and a <em>site</em> is a data centre. The puts of a
 * <em>batch</em>, the records of one key, must take each step together.
 */
@NullMarked
package dev.gramme.protocol.coordinator.put;

import org.jspecify.annotations.NullMarked;
