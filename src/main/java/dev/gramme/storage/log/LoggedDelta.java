package dev.gramme.storage.log;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.StateDelta;

/** A state that the log has only as a delta. Its base is earlier in the log, or in the partition's file. */
public record LoggedDelta(int partition, Key key, StateDelta delta) {}
