/**
 * The flags and the output of {@code backup} and {@code restore}. {@link dev.gramme.tools.backup} does the work.
 */
@NullMarked
package dev.gramme.cli.backup;

import org.jspecify.annotations.NullMarked;
