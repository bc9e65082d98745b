/**
 * The API of the Quarkus extension: qualifiers for injection, and the client with Mutiny's types. A {@code Uni} or
 * {@code Multi} sends nothing until it is subscribed to, and signals on the subscriber's Vert.x context. Each
 * subscription is a new call, so {@code onFailure().retry()} may apply a write twice; the client's own retries do not.
 */
@NullMarked
package dev.gramme.quarkus;

import org.jspecify.annotations.NullMarked;
