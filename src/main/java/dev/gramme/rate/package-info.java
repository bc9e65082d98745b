/**
 * Limits how often something happens, for {@code http} and {@code transport}. Callers pass in the time. The package is
 * not part of {@code model}, because several threads may share a limit.
 */
@NullMarked
package dev.gramme.rate;

import org.jspecify.annotations.NullMarked;
