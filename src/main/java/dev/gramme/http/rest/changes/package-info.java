/**
 * Serves the change streams of {@link dev.gramme.protocol.changes}. An event shows its key and value in the same form
 * as a listing does.
 */
@NullMarked
package dev.gramme.http.rest.changes;

import org.jspecify.annotations.NullMarked;
