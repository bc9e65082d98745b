/**
 * Shared by the measurements. People start these by hand, because a timed test would depend on its machine. Each figure
 * is a ratio of two results from the same run.
 */
@NullMarked
package dev.gramme.testing.figures;

import org.jspecify.annotations.NullMarked;
