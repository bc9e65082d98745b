/** Escapes text from outside, which may contain line ends and control characters, for logs and terminals. */
@NullMarked
package dev.gramme.model.text;

import org.jspecify.annotations.NullMarked;
