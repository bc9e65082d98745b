/** Patches that GraalVM applies when it builds the native executable. The JVM never runs them. */
@NullMarked
package dev.gramme.runtime.graal;

import org.jspecify.annotations.NullMarked;
