/**
 * Handles HTTP connections before a request reaches a front end: it limits their number, closes them at shutdown, and
 * corrects what Vert.x does with upgrades to HTTP/2 and with oversized headers. {@link DirectAnswers} sends the
 * answers to the most frequent requests, which bypass the framework.
 *
 * <p>For example, clients have opened all the connections that they may. The next one is answered with 503 and closed,
 * but the {@link ConnectionReserve} still lets the liveness probe through, so the busy node is not restarted.
 */
@NullMarked
package dev.gramme.http.connection;

import org.jspecify.annotations.NullMarked;
