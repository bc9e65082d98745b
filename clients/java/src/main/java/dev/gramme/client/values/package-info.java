/**
 * Converts the application's objects to and from JSON. <b>A value comes back as its class, or the put is refused:</b>
 * {@link ReadBack} reads each value before it is sent, and {@link Comparison} looks for what was lost.
 *
 * <p>Only {@link ValueMapper} is an API. The other public types are for Gramme's own libraries.
 */
@NullMarked
package dev.gramme.client.values;

import org.jspecify.annotations.NullMarked;
