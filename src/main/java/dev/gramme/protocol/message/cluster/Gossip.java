package dev.gramme.protocol.message.cluster;

import java.util.List;

/**
 * The news that nodes piggyback on pings and their other messages about membership. Rumours about single members travel
 * in full. Larger tables travel only as hashes, and nodes exchange a table when its hashes differ.
 *
 * @param bootId a random number that identifies the sender's process, and is new at each start
 * @param ringHash the hash of the sender's ring, with any proposed or staged changes
 * @param bucketsHash the same for the properties of its buckets and its access keys
 * @param membersHash the same for its members. It differs whenever a rumour is still spreading, so it causes a sync
 *     only now and then, once the members have been quiet. That sync makes up for a rumour that was lost
 * @param rumours in any order
 */
public record Gossip(long bootId, long ringHash, long bucketsHash, long membersHash, List<Rumour> rumours) {
    public Gossip {
        rumours = List.copyOf(rumours);
    }
}
