/**
 * The clients of documents that merge themselves. They record each change, so that the checkers know what every read
 * must contain.
 *
 * <p>For example, a {@link DocumentClient} increments a counter at n1, hears nothing, and sends the same request to n2.
 * Both nodes may apply it, but after the merge it must count once.
 */
@NullMarked
package dev.gramme.sim.clients.documents;

import org.jspecify.annotations.NullMarked;
