package dev.gramme.protocol.core.replica;

import dev.gramme.model.request.ClientWrite;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Port through which the coordinator reads and writes this node's own replicas of keys, without a message: those that
 * it holds as an owner, and the hints that it keeps for other owners. {@code Replica} implements it.
 *
 * <p>A write is visible at once and durable later. It returns a {@link WriteId}, with which the caller can
 * {@linkplain Effects#await wait} for that. A state with a fence from before a purge is not stored, because it could
 * bring a deleted value back.
 */
public interface LocalReplica {
    /** Whether the disk takes writes. */
    boolean isWritable();

    /** Whether the disk takes a value of this size. A log that is behind refuses large ones first. */
    default boolean takesValueOf(int sizeBytes) {
        return isWritable();
    }

    /** Whether the disk takes writes that free space, as a full one usually does. */
    boolean takesDeletes();

    /**
     * Whether this node has restarted and not settled on an actor yet. The one that it uses meanwhile would stay in the
     * context of each key that it writes, so other owners are preferred as coordinators.
     */
    boolean isActorProvisional();

    /** Null if the partition's store can't be read. */
    @Nullable
    ReadResult read(int partition, Key key, ClusterState clusterState);

    /** The digest of a state, which is quick if {@link #read} has just returned it. */
    long digestOf(int partition, VersionSet state);

    /** Passes a page of a listing to {@code then}, as another node would get it: at once, or in a later event. */
    void list(ListRequest request, EventContext event, BiConsumer<ListReply, EventContext> then);

    /**
     * Answers {@code client} with this node's items of a DynamoDB table that may have expired: at once, or in a later
     * event.
     */
    void listExpired(long client, ListCommand.ExpiredItems command, EventContext event);

    /** As {@link #listExpired}, but answers only which tables may have such items. */
    void listDueTables(long client, ListCommand.DueTables command, EventContext event);

    /**
     * Fixes the time of a client's put, and with it the expiry. The node that the client asked does this once, so that
     * a duplicate that is coordinated late makes a version as old as the request.
     */
    PutCommand withRequestTime(PutCommand command, EventContext event);

    /** Announces that the current event writes these records of one key, so that a read error refuses all of them. */
    void batchBegins(List<Key> records);

    /** Returns the records that were {@linkplain #batchBegins announced} for this record's key; empty if none were. */
    List<Key> batchOf(Key key);

    /**
     * Writes a client's put as a new version, or renews the expiry of what the client has read.
     *
     * @param hintFor the owner for which this node keeps the write as a hint; null if this node owns the key
     * @param unserved further owners for which this node keeps a hint
     */
    WriteResult write(
            ClientWrite write, int partition, @Nullable NodeId hintFor, List<NodeId> unserved, EventContext event);

    /**
     * Keeps {@code state} as a hint for {@code owner}. The state is no older than {@code fence}.
     *
     * @param isInReplica whether this node's own replica has {@code state}, so that the hint may just point to it
     * @return the id of the write; null if nothing was written
     */
    @Nullable
    WriteId keepHint(
            int partition,
            Key key,
            NodeId owner,
            VersionSet state,
            boolean isInReplica,
            PurgeFence fence,
            EventContext event);

    /** Merges what a read has found into this node's own state. It is no older than {@code fence}. */
    void repair(int partition, Key key, VersionSet state, PurgeFence fence, EventContext event);
}
