/**
 * The entry point for the requests of one loop. {@link Coordinator} chooses the node that coordinates a request (Dynamo
 * 4.5), starts an operation from {@code put}, {@code get} or {@code list}, and passes replies and timeouts on to it.
 *
 * <p>For example, a client puts a key at n4, which does not own it. n4's coordinator starts a {@code ForwardedCommand},
 * and n1's starts a {@code PutOperation} when the message arrives. n1's reply carries the id of n4's operation, by
 * which n4's coordinator finds it.
 *
 * <p>This is the only package that knows all three kinds of operations. Their shared code is in {@link
 * dev.gramme.protocol.coordinator}, whose essay explains the quorums.
 */
@NullMarked
package dev.gramme.protocol.coordinator.dispatch;

import org.jspecify.annotations.NullMarked;
