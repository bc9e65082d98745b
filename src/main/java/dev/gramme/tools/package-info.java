/**
 * The work behind the commands that move data, without their flags and results, which are in {@code cli}. This code is
 * a client of a running cluster. It prints only progress and warnings.
 *
 * <ul>
 *   <li>{@code backup} makes, prunes and restores backups.
 *   <li>{@code input} reads the files of an import.
 *   <li>{@code location} keeps files in a directory or in S3.
 *   <li>{@code rest} sends requests to the nodes.
 * </ul>
 *
 * <p>This package holds what they share: worker threads, the progress line and local files.
 */
@NullMarked
package dev.gramme.tools;

import org.jspecify.annotations.NullMarked;
