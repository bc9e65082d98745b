/**
 * Reads the size that {@code --follow} names, and carries out what {@link dev.gramme.protocol.controlplane.follow}
 * decides.
 */
@NullMarked
package dev.gramme.runtime.follow;

import org.jspecify.annotations.NullMarked;
