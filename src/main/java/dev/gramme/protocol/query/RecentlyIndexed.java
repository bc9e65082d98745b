package dev.gramme.protocol.query;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import java.util.List;

/** The items that this node has written so recently that the indexes may lack them. */
public interface RecentlyIndexed {
    /** Returns the entries within a range of an index. */
    List<Key> in(KeyRange range, int partitions);

    /** Whether an index may still hold an earlier projection of this item. */
    boolean contains(Key item);

    /**
     * Forgets an entry whose item no longer matches it. Otherwise each query for the open jobs of a queue would read
     * all that were just finished.
     *
     * @param readNanos a time before the item was read. An entry that was noted since then stays
     */
    void outdated(Key entry, long readNanos);
}
