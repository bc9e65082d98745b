/** Reads what the released program has written. */
@NullMarked
package dev.gramme.project.released;

import org.jspecify.annotations.NullMarked;
