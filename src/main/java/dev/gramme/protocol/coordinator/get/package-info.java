/**
 * Coordinates a get in an always-writable bucket: hedged reads and read repair (DeCandia et al. 2007, 4.5 and 5). Start
 * with {@code GetOperation}.
 */
@NullMarked
package dev.gramme.protocol.coordinator.get;

import org.jspecify.annotations.NullMarked;
