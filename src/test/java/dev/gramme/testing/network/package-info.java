/** The network faults that the Java, TypeScript and Python clients must all survive. */
@NullMarked
package dev.gramme.testing.network;

import org.jspecify.annotations.NullMarked;
