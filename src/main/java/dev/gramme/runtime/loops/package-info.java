/** The serial loops that feed events to the pure planes and carry out their effects. Start with {@link SerialLoop}. */
@NullMarked
package dev.gramme.runtime.loops;

import org.jspecify.annotations.NullMarked;
