package dev.gramme.transport.frame;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A batch is not sealed with any of this node's cluster keys. */
public final class WrongKeyException extends MalformedException {
    /** The reason for refusing the batch. The sender recognises this text. */
    public static final String MESSAGE =
            "a batch sealed with another key: do both nodes have the same cluster key file?";

    private final transient @Nullable NodeId claimedSender;

    WrongKeyException(@Nullable NodeId claimedSender) {
        super(MESSAGE);
        this.claimedSender = claimedSender;
    }

    /** Not authenticated, so it may only explain why that member is away. */
    public Optional<NodeId> claimedSender() {
        return Optional.ofNullable(claimedSender);
    }
}
