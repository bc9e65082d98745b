/**
 * Limits how often something happens, for {@code http}, {@code runtime} and {@code transport}. The package is not part
 * of {@code model}, because its classes use locks and timers.
 */
@NullMarked
package dev.gramme.rate;

import org.jspecify.annotations.NullMarked;
