package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.codec.StateDigest;

/**
 * A key with a 64-bit hash ({@link StateDigest}) of all that one node holds of it. Nodes compare these to find out
 * whether their replicas are equal without sending them.
 */
public record KeyDigest(Key key, long digest) {}
