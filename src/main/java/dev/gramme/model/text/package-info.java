/**
 * Prepares text for people: formats amounts, escapes line ends and control characters, and carries the reasons for
 * refusals.
 */
@NullMarked
package dev.gramme.model.text;

import org.jspecify.annotations.NullMarked;
