package dev.gramme.sim.network;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Lets a node take one forwarded write of a key, and then cuts it off for that key alone. */
public final class SilentCoordinators {
    private final Map<Key, NodeId> silent = new HashMap<>();
    private final Set<Key> taken = new HashSet<>();

    public void begin(Key key, NodeId node) {
        silent.put(key, node);
    }

    public void end(Key key) {
        silent.remove(key);
        taken.remove(key);
    }

    boolean loses(NodeId from, Message message) {
        return message instanceof Message.ReplicaPut put && from.equals(silent.get(put.key()));
    }

    /** Returns whether the message is undeliverable. */
    boolean refuses(NodeId to, Message message) {
        return switch (message) {
            case Message.CoordinatePut put ->
                to.equals(silent.get(put.command().key()))
                        && !taken.add(put.command().key());
            case Message.ReplicaPut put -> to.equals(silent.get(put.key()));
            case Message.ReplicaGet get -> to.equals(silent.get(get.key()));
            default -> false;
        };
    }
}
