/**
 * Sends the client's requests, and reads the answers. It is internal, and may change in any release.
 *
 * <p>The calling thread writes its request to a pooled {@code Connection}. One {@code EventLoop} reads all responses
 * and runs all timers, and then wakes the caller, or one thread of {@code Steps} for a whole batch. So a call of a busy
 * client wakes two threads. Only the {@code Dialer} blocks, on threads of its own.
 *
 * <p>This HTTP/1.1 is our own, while TLS is Java's. By default, {@code java.net.http} needs 7 to 9 wake-ups a call.
 * A blocking library needs a thread for each asynchronous call, hedge and long poll. Netty, Vert.x, Jetty and Apache's
 * HttpCore don't, but Quarkus and Spring Boot dictate their versions, and one client must work in both. The client also
 * needs little of HTTP: no redirects, cookies, compression or streamed bodies.
 */
@NullMarked
package dev.gramme.client.transport;

import org.jspecify.annotations.NullMarked;
