/**
 * Repeats the evaluation of the paper (DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", 2007,
 * section 6) with this program, and writes {@code target/paper/paper.md}. Each figure is a class.
 */
@NullMarked
package dev.gramme.it.measurements.paper;

import org.jspecify.annotations.NullMarked;
