package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which addresses from its disk a node may dial. On a copied volume they lead to the original cluster, which
 * can't tell the copy from a member that has moved.
 */
public final class StoredAddresses {
    private StoredAddresses() {}

    /**
     * Returns the stored addresses that the configured list does not contradict. Call it only for a node that
     * {@code --members} lists at its present address, which shows that the list is current. A member that has moved
     * away from its listed address is not lost, because it dials this node.
     *
     * <p>If the list contradicts the disk wherever both name a member, the stored addresses of unlisted members are
     * dropped too: they may have joined the original cluster after it was founded.
     */
    public static SortedMap<NodeId, String> consistentWith(
            SortedMap<NodeId, String> listed, SortedMap<NodeId, String> stored) {
        SortedMap<NodeId, String> kept = new TreeMap<>(stored);
        boolean isContradicted = kept.entrySet()
                .removeIf(known -> !known.getValue().equals(listed.getOrDefault(known.getKey(), known.getValue())));
        if (isContradicted && kept.keySet().stream().noneMatch(listed::containsKey)) {
            kept.clear();
        }
        return kept;
    }
}
