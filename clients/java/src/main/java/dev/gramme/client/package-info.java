/**
 * The Java client, which the build also packages as {@code dev.gramme:gramme-client}. Start at {@link Gramme}. It runs
 * on Java 17, and uses Jackson and nothing else of Gramme.
 *
 * <p><b>A call changes a value at most once, and never reports a failure that may still take effect.</b> Any node can
 * serve any request (Dynamo, section 2.3), so a call tries one node after another. All attempts of a write have the
 * same idempotency key, and end while the cluster still remembers it. {@link Attempts} decides this without a clock or
 * a socket, so that the simulator can run it.
 *
 * <p>Siblings are merged by the application (section 4.4), and {@link Bucket#update} carries the causal context from
 * the read to the write. Concurrent calls share batches, much as writes share an fsync in a group commit.
 *
 * <p>Each method is written once, as a {@code Task} of non-blocking steps, or as a {@code Cursor} over pages. The
 * asynchronous API runs these steps on an executor, and the blocking API on the caller's thread. {@code Codec} writes
 * values and operands, and {@code Rewrite} keeps what an update has not touched.
 */
@NullMarked
package dev.gramme.client;

import org.jspecify.annotations.NullMarked;
