package dev.gramme.storage.log;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.StateDelta;

/**
 * A key's state that the commit log has only as a <em>delta</em>, the difference from the key's previous state. That
 * saves space for large documents and strong keys. A replay finds the previous state earlier in the log, or in the
 * partition's file.
 */
public record LoggedDelta(int partition, Key key, StateDelta delta) {}
