/**
 * Converts the application's objects to and from JSON. <b>A value comes back as it was put, or the put is refused:</b>
 * the client reads back each value before it sends it, and {@link Comparison} looks for what was lost.
 *
 * <p>Only {@link ValueMapper} is an API. The other public types are for Gramme's own libraries.
 */
@NullMarked
package dev.gramme.client.values;

import org.jspecify.annotations.NullMarked;
