/** Reads what the released version has written. */
@NullMarked
package dev.gramme.project.released;

import org.jspecify.annotations.NullMarked;
