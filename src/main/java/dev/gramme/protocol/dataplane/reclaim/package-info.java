/**
 * Frees the bytes of expired values long before their purge, which needs a day and every member.
 *
 * <p>Each owner replaces its own expired values by {@linkplain dev.gramme.model.version.Stub stubs}
 * ({@link ExpiredValues}). That needs a confirmed time, but no message. A stub is written like any other state, so a
 * crash at worst brings the expired value back, and damage uncovers nothing older.
 *
 * <p>For example, a 100 KiB value on n1, n2 and n3 expires at noon, and n3 is down. A few minutes later, n1 and n2 each
 * replace it by a stub. The state's digest stays the same, so anti-entropy finds no difference when n3 returns. A day
 * later, a purge removes the key.
 *
 * <p>A strong value may be locked, or needed by a history, and only its proposer can tell. So it gets no stub. One
 * owner reads it instead, which makes a majority agree on a delete ({@link StrongExpiries}).
 *
 * <p>{@link WriterDelay} slows clients down if this work, the purges or the expiry of tables can't keep up.
 */
@NullMarked
package dev.gramme.protocol.dataplane.reclaim;

import org.jspecify.annotations.NullMarked;
