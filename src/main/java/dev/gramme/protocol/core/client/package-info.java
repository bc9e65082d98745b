/**
 * Lets a node's own work, such as transactions and change streams, read and write keys as a client would, without
 * overloading a cluster that is already slow. {@link LocalClient} is the port. {@link InternalClient} adds timeouts and
 * {@linkplain RetryPolicy retries}, and {@link FanOut} bounds the bytes in flight.
 *
 * <p>For example, a transaction at n1 writes 50 large values. It sends only some at a time, each with a timeout that
 * grows with its size. If one times out, n1 pauses and then repeats it. It never has two attempts of one request in
 * flight, and begins none after the deadline.
 */
@NullMarked
package dev.gramme.protocol.core.client;

import org.jspecify.annotations.NullMarked;
