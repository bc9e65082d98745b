package dev.gramme.protocol.index;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.function.Consumer;

/**
 * Port: the storage that the maintenance of secondary indexes ({@link IndexUpkeep}) needs, for the partitions of one
 * data loop. A write shows in reads only from the loop's next event on. Reads throw an {@link UnreadableException}
 * while the partition can't be read. Any thread may list keys and buckets.
 */
public interface IndexStore {
    /** Returns the state that this node holds as one of the key's replicas, without hints. */
    VersionSet read(int partition, Key key);

    /** Returns the first names of the range that readers see here. */
    KeyPage list(int partition, KeyRange range, int maxKeys, long wallMillis);

    /** Returns the first buckets behind {@code after} of which the partition holds anything. */
    BucketPage buckets(int partition, String after);

    /** Whether this node may lack data of the partition, as after the loss of a disk. */
    boolean isIncomplete(int partition);

    boolean isWritable();

    /**
     * Whether this node has all that {@code owner} held of the partition at that time. If not, starts an exchange of
     * anti-entropy, and the caller asks again later. A requested check waits for this, because a pass sees only this
     * node's entries, and would miss a wrong one that only another owner holds.
     */
    boolean catchUpWith(NodeId owner, int partition, long sinceNanos);

    /**
     * Merges states of any of this loop's partitions, in one write.
     *
     * @return the ids of the log writes to wait for, until the states are durable
     */
    List<WriteId> merge(List<Message.KeyState> states, EventContext event);

    /** Reads a key of one of this loop's partitions as a client would. The answer may come at once. */
    void get(GetCommand command, Consumer<GetOutcome> then, EventContext event);
}
