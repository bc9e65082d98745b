/**
 * Escapes line ends and control characters in every log of a node. The name in a certificate, a path or the message of
 * an exception may contain them, and no code that logs needs to think of it.
 */
@NullMarked
package dev.gramme.runtime.log;

import org.jspecify.annotations.NullMarked;
