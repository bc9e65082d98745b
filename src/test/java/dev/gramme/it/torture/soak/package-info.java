/**
 * The soak test: three nodes under a constant load that deletes as much as it writes must reach a steady state. Start
 * with {@code Soak}, and see {@code docs/internals/torture.md}.
 */
@NullMarked
package dev.gramme.it.torture.soak;

import org.jspecify.annotations.NullMarked;
