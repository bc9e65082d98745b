package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.codec.StateDigest;

/** A key and the {@link StateDigest} of a node's state of it. */
public record KeyDigest(Key key, long digest) {}
