package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.MalformedException;

/**
 * Thrown for a message that seems valid but is newer than this version: it has a newer format, or an unknown type. That
 * happens if another node has a newer version, and wrongly takes this one for upgraded. The transport skips the message
 * like a malformed one, but counts it separately and tells the operator to upgrade this node, not to look for damage.
 */
public final class UnsupportedMessageException extends MalformedException {
    public UnsupportedMessageException(String message) {
        super(message);
    }
}
