package dev.gramme.model.ring;

/**
 * A member of the ring, with the properties that decide which partitions it is assigned.
 *
 * @param zone its failure domain, such as a rack or an availability zone
 * @param weight its capacity relative to the other members, 1 to 1000
 */
public record RingMember(NodeId id, String zone, int weight) {
    public static final int DEFAULT_WEIGHT = 100;
    public static final int MAX_WEIGHT = 1000;
    /** Stands in a configured list of members for a zone that only the member itself knows. No zone has this name. */
    public static final String UNKNOWN_ZONE = "?";

    /** The zone that the Helm chart gives a pod whose host has no label. */
    public static final String UNLABELLED_ZONE = "zone-";

    public RingMember {
        if (weight < 1 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("weight of " + id + " must be 1 to " + MAX_WEIGHT + ", not " + weight);
        }
    }

    /**
     * Whether this is the zone of a node without {@code --zone}, or of a pod whose host has no label. It counts as a
     * separate zone, so two replicas may share a real one. Plans and the doctor warn of that if other members have
     * zones.
     */
    public static boolean isNoZone(String zone) {
        return zone.equals("default") || zone.equals(UNLABELLED_ZONE);
    }
}
