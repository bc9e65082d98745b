package dev.gramme.protocol.message;

import java.util.List;

/**
 * The news about members and tables that every message between members carries.
 *
 * @param runId the run id of the sender
 * @param ringHash the hash of the sender's ring table; if it differs, the nodes exchange their tables
 * @param bucketsHash the same for its bucket table and its access keys
 * @param membersHash the same for its members, but checked only now and then
 * @param rumours in any order
 */
public record Gossip(long runId, long ringHash, long bucketsHash, long membersHash, List<Rumour> rumours) {
    public Gossip {
        rumours = List.copyOf(rumours);
    }
}
