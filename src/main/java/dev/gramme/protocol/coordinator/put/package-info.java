/**
 * Coordinates a put in an always-writable bucket (DeCandia et al. 2007, 4.5 and 4.6). Start with {@code PutOperation};
 * {@code ForwardedCommand} hands a put to another coordinator.
 */
@NullMarked
package dev.gramme.protocol.coordinator.put;

import org.jspecify.annotations.NullMarked;
