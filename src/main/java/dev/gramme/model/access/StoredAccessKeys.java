package dev.gramme.model.access;

/**
 * The access keys (clients' credentials) that a node finds on its disk when it starts, and how far it can trust them.
 * Every node has a copy of all keys, and compares it with those of the other members.
 *
 * @param table the keys that the node saved before it stopped, and those that operators have put on the disk
 * @param isSaved whether it had saved any. If not, the cluster may be secured all the same, so clients wait until the
 *     other members have been asked
 * @param mayLack whether the node may have lost its disk since it last knew the keys. It may then have forgotten a
 *     revocation, so it does not count towards the majority with which a member confirms that its keys are up to date
 */
public record StoredAccessKeys(AccessKeyTable table, boolean isSaved, boolean mayLack) {
    /** Of a node that never heard of any key. */
    public static final StoredAccessKeys NONE = new StoredAccessKeys(AccessKeyTable.OPEN, false, false);

    public StoredAccessKeys withTable(AccessKeyTable next) {
        return new StoredAccessKeys(next, isSaved, mayLack);
    }
}
