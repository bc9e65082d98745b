/**
 * Random histories and clusters, and simple stores, for the property tests and the simulator. The same seed gives the
 * same case.
 */
@NullMarked
package dev.gramme.testing.generators;

import org.jspecify.annotations.NullMarked;
