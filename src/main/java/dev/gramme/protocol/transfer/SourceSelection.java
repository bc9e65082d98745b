package dev.gramme.protocol.transfer;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides from which old owners a {@link PartitionTransfer} copies a partition during a change of the ring, and in
 * which order. A transfer reads its sources one after the other, each to the end. It starts with those that the change
 * assigns to it, usually just the owner whose place this node takes, and turns to other owners if a source keeps
 * refusing.
 *
 * <p>A source refuses if it can't read its store, is {@linkplain IncompletePartitions incomplete}, or has missed a
 * purge. Waiting may help: a disk may recover, and an incomplete source may soon be complete. But a source with a full
 * disk can't be completed, and may need this very change of the ring. The <i>remaining</i> owners, which are all other
 * old ones that were not removed by force, together have all that the source would receive from them, so this node may
 * take their data instead. It then lacks only writes that no owner holds any more. This needs every remaining owner. If
 * one of them can't read its store while another is incomplete, the first source is asked again in turn, because it may
 * be complete by then.
 */
final class SourceSelection {
    /** How often in a row a source may refuse before other owners are asked. That takes some 20 seconds. */
    private static final Knob MAX_REFUSALS = new Knob("refusals before a source is replaced", 8, 1);

    private final List<NodeId> firstSources;
    private final List<NodeId> otherOwners;
    private final List<NodeId> remainingOwners;
    private final boolean isOwnerEvicted;

    private List<NodeId> sources;

    /** The position in {@link #sources} of the node that is being read. */
    private int position;

    private int refusals;
    private boolean acceptsIncomplete;

    /**
     * @param sources the nodes to ask first; not empty
     * @param otherOwners the owners that together replace the only source if it can't read its store; empty if there
     *     are none
     * @param remainingOwners all owners that can be asked
     * @param isOwnerEvicted whether the change evicts an owner of the partition. That owner can't be asked but may hold
     *     what a source lacks, so a source that refuses is waited for and never replaced
     */
    SourceSelection(
            List<NodeId> sources, List<NodeId> otherOwners, List<NodeId> remainingOwners, boolean isOwnerEvicted) {
        this.isOwnerEvicted = isOwnerEvicted;
        this.firstSources = sources;
        this.sources = sources;
        this.otherOwners = otherOwners;
        this.remainingOwners = lastAmong(sources, remainingOwners);
    }

    /**
     * Puts the first sources behind the other owners. All owners are asked only if a source is incomplete. By the time
     * it is asked again, the others may have given it what it lacked, and it may hold what they have lost since.
     */
    private static List<NodeId> lastAmong(List<NodeId> sources, List<NodeId> remainingOwners) {
        List<NodeId> order = new ArrayList<>(remainingOwners);
        order.removeAll(sources);
        sources.stream().filter(remainingOwners::contains).forEach(order::add);
        return order;
    }

    /** The node that is being read. */
    NodeId current() {
        return sources.get(position);
    }

    /** Whether the sources are all remaining owners. Their data is then accepted although some of it may be lost. */
    boolean acceptsIncomplete() {
        return acceptsIncomplete;
    }

    /** Notes that the current source has sent a usable page. */
    void answered() {
        refusals = 0;
    }

    /** Counts a refusal of the current source. Returns whether other sources have replaced it because of that. */
    boolean refused(ReplicaStatus reason, Knobs knobs) {
        refusals++;
        if (refusals < knobs.of(MAX_REFUSALS) || isOwnerEvicted) {
            return false;
        }
        List<NodeId> replacement = replacementAfter(reason);
        if (replacement.isEmpty()) {
            return false;
        }
        // Only an incomplete source is replaced by all remaining owners, and only all of them together make up for
        // incomplete pages.
        acceptsIncomplete = reason == ReplicaStatus.INCOMPLETE;
        sources = replacement;
        refusals = 0;
        position = 0;
        return true;
    }

    /**
     * Returns the nodes to read instead; empty if there are none. An incomplete source is replaced by all remaining
     * owners, and any other by the other owners. If a replacement can't read its store, the first sources are tried
     * again.
     */
    private List<NodeId> replacementAfter(ReplicaStatus reason) {
        // By identity, because a replacement may name the same nodes.
        boolean wereReplaced = sources != firstSources;
        if (reason == ReplicaStatus.STORAGE_BROKEN && wereReplaced) {
            return firstSources;
        }
        return reason == ReplicaStatus.INCOMPLETE ? remainingOwners : otherOwners;
    }

    /** Moves on from a source that was read to the end. Returns false if it was the last one. */
    boolean advance() {
        position++;
        return position < sources.size();
    }

    /** Returns to the first of the current sources. */
    void startAgain() {
        position = 0;
    }

    boolean includesAllRemainingOwners() {
        return sources.containsAll(remainingOwners);
    }

    /** Appends the remaining owners that are not sources yet. */
    void addRemainingOwners() {
        sources = Stream.concat(sources.stream(), remainingOwners.stream())
                .distinct()
                .toList();
    }

    boolean isAtFirst() {
        return position == 0;
    }
}
