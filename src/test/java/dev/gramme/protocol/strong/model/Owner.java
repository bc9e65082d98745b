package dev.gramme.protocol.strong.model;

import static dev.gramme.protocol.strong.model.Rings.GAINING;
import static dev.gramme.protocol.strong.model.Rings.LEAVING;

import dev.gramme.protocol.strong.model.Message.Ask;
import dev.gramme.protocol.strong.model.Message.Step;
import java.util.List;

/** The stored part of a node. It votes, takes copies, forgets, and follows the change of the ring. */
final class Owner {
    final int id;
    private final Cluster cluster;

    /** As the node sees it. A crash puts {@link #fsynced} in its place. */
    private Slot slot = Slot.EMPTY;

    private Slot fsynced = Slot.EMPTY;
    private int floor;
    private int fence;
    private boolean isComplete = true;
    private Phase phase = Phase.UNAWARE;
    /** Whether it adopted the change with an empty disk, and so may have been in any phase before. */
    private boolean isPhaseForgotten;
    /** The nodes from which its rebuild or its transfer has fetched. */
    private int fetched;

    Owner(int id, Cluster cluster) {
        this.id = id;
        this.cluster = cluster;
    }

    Owner copyFor(Cluster other) {
        Owner copy = new Owner(id, other);
        copy.slot = slot;
        copy.fsynced = fsynced;
        copy.floor = floor;
        copy.fence = fence;
        copy.isComplete = isComplete;
        copy.phase = phase;
        copy.isPhaseForgotten = isPhaseForgotten;
        copy.fetched = fetched;
        return copy;
    }

    List<Object> state() {
        return List.of(slot, fsynced, floor, fence, isComplete, phase, isPhaseForgotten, fetched);
    }

    Slot slot() {
        return slot;
    }

    int floor() {
        return floor;
    }

    Phase phase() {
        return phase;
    }

    Rings rings() {
        return phase.rings();
    }

    boolean isComplete() {
        return isComplete;
    }

    private boolean breaks(Rule rule) {
        return cluster.breaks(rule);
    }

    // Votes.

    boolean mayPropose() {
        Rings proposing = breaks(Rule.ONLY_SETTLED_OWNERS_PROPOSE) ? rings() : rings().settled();
        return proposing.hasOwner(id) && (isComplete || breaks(Rule.INCOMPLETE_OWNERS_DO_NOT_VOTE));
    }

    boolean countsIncomplete() {
        return phase.isBefore(Phase.READING_NEW) || breaks(Rule.READY_NODES_COUNT_NO_INCOMPLETE_OWNER);
    }

    /** Whether it takes votes and copies. */
    private boolean isServing() {
        if (isGaining()) {
            return !isLearningFloors() || breaks(Rule.A_GAINING_OWNER_LEARNS_THE_FLOOR);
        }
        return rings().hasOwner(id) && (isComplete || breaks(Rule.INCOMPLETE_OWNERS_DO_NOT_VOTE));
    }

    private boolean isGaining() {
        return id == GAINING && rings() == Rings.BOTH;
    }

    boolean serves(Ask ask) {
        boolean isOutdated = ask.rings() == Rings.OLD
                && (breaks(Rule.AWARE_OWNERS_REFUSE_THE_OLD_RING) ? rings().settled() : rings()) != Rings.OLD;
        boolean isAllowed = (ask.step() == Step.LOOK && breaks(Rule.A_LOOK_BEGINS_AT_AN_OWNER))
                || rings().hasOwner(ask.from())
                || breaks(Rule.VOTERS_KNOW_THE_PROPOSER);
        return isServing() && !isOutdated && isAllowed;
    }

    boolean isCountedFor(Ask ask) {
        return isComplete || !isGaining() || ask.countsIncomplete();
    }

    /** Returns whether it agrees. The vote is not fsynced yet. */
    boolean vote(Ask ask) {
        Ballot ballot = ask.ballot();
        if (ask.step() == Step.LOOK) {
            return true;
        }
        if ((slot.promised().isAbove(ballot) && !breaks(Rule.PROMISES_ARE_KEPT))
                || (ballot.time() < floor && !breaks(Rule.NO_VOTE_BELOW_THE_FLOOR))) {
            return false;
        }
        if (ask.step() == Step.ACCEPT) {
            slot = slot.accept(ballot, ask.version());
        }
        if (ask.step() == Step.PREPARE || !breaks(Rule.AN_ACCEPT_IS_A_PROMISE)) {
            slot = slot.promise(ballot);
        }
        return true;
    }

    void fsync() {
        fsynced = slot;
    }

    // Copies and purges.

    Message.Copy copy() {
        return new Message.Copy(rings(), slot, Math.max(fence, floor));
    }

    void take(Message.Copy copy) {
        if (isServing() && (copy.fence() >= floor || breaks(Rule.COPIES_CARRY_FENCES))) {
            merge(copy.slot());
        }
    }

    private void merge(Slot copy) {
        if (copy.accepted().isAbove(slot.accepted()) || breaks(Rule.COPIES_KEEP_THE_HIGHER_BALLOT)) {
            slot = slot.accept(copy.accepted(), copy.version());
        }
        slot = slot.promise(breaks(Rule.COPIES_CARRY_PROMISES) ? copy.accepted() : copy.promised());
    }

    boolean mayPurge() {
        return isComplete
                && rings().settled().hasOwner(id)
                && (rings() != Rings.BOTH || breaks(Rule.PURGES_WAIT_FOR_THE_RING));
    }

    void adoptFence(int next) {
        fence = next;
    }

    void forget(Message.Forget forget) {
        if (mayPurge() && forget.rings() == rings().settled()) {
            if (slot.equals(forget.slot()) || breaks(Rule.ONLY_UNCHANGED_SLOTS_ARE_FORGOTTEN)) {
                cluster.forgotten(forget.slot().version());
                slot = Slot.EMPTY;
            }
            floor = Math.max(floor, forget.fence());
            fsync();
        }
    }

    // Faults, rebuilds and transfers.

    void crash() {
        slot = fsynced;
        fetched = 0;
    }

    /** The file of the partition is damaged. The node keeps its rings. */
    void loseFile() {
        fsynced = Slot.EMPTY;
        isComplete = false;
        crash();
    }

    /** @param adopted the rings of the member from which it hears first */
    void loseDisk(Rings adopted) {
        loseFile();
        floor = 0;
        fence = 0;
        phase = adopted == Rings.OLD ? Phase.UNAWARE : adopted == Rings.BOTH ? Phase.AWARE : Phase.SETTLED;
        isPhaseForgotten = adopted == Rings.BOTH;
    }

    /** Takes one step of its search for floors, its transfer or its rebuild, if the peer is a source and answers. */
    void fetch(Owner peer) {
        if (!Rings.contains(sources() & ~fetched, peer.id)) {
            return;
        }
        if (isLearningFloors() && peer.rings() == Rings.BOTH) {
            floor = Math.max(floor, peer.floor);
            fetched |= Rings.only(peer.id);
        } else if (isGaining() ? mayTransfer(peer) : mayRebuild(peer)) {
            if (peer.floor > Math.max(fence, floor) && !isComplete && !breaks(Rule.AN_UNKNOWN_PURGE_SETS_DATA_ASIDE)) {
                slot = Slot.EMPTY;
                fetched = 0;
                fence = peer.floor;
            }
            merge(peer.slot);
            floor = breaks(Rule.A_REBUILD_BRINGS_THE_FLOOR) ? floor : Math.max(floor, peer.floor);
            fsync();
            fetched |= Rings.only(peer.id);
            isComplete |= !mustStayIncomplete()
                    && (hasFetchedAll() || (!isGaining() && breaks(Rule.A_REBUILD_ASKS_ALL_OWNERS)));
        }
    }

    private boolean mustStayIncomplete() {
        return rings() == Rings.BOTH
                && ((isPhaseForgotten && !breaks(Rule.A_WIPED_OWNER_STAYS_INCOMPLETE))
                        || (!phase.isBefore(Phase.READING_NEW) && !breaks(Rule.A_READY_OWNER_STAYS_INCOMPLETE)));
    }

    private boolean isLearningFloors() {
        return isGaining() && phase == Phase.AWARE;
    }

    private int sources() {
        if (isGaining()) {
            boolean asksAll = isLearningFloors() || (!isComplete && !breaks(Rule.AN_INCOMPLETE_GAINING_OWNER_ASKS_ALL));
            return asksAll ? Rings.OLD.owners : Rings.only(LEAVING);
        }
        Rings asked = rings().settled();
        return isComplete || !asked.hasOwner(id) ? 0 : asked.owners & ~Rings.only(id);
    }

    private boolean hasFetchedAll() {
        return Rings.containsAll(fetched, sources());
    }

    private boolean mayRebuild(Owner peer) {
        return peer.rings().settled() == rings().settled() || breaks(Rule.A_REBUILD_NEEDS_THE_SAME_RING);
    }

    private boolean mayTransfer(Owner peer) {
        return phase == Phase.PREPARED
                && (cluster.haveAllReported(Phase.PREPARED) || breaks(Rule.TRANSFERS_WAIT_FOR_ALL_PREPARED))
                && peer.rings() == Rings.BOTH
                && (peer.isComplete || peer.hasFetchedAll() || !isComplete || breaks(Rule.A_SINGLE_SOURCE_IS_COMPLETE));
    }

    // The change of the ring.

    /** @param oldest the phase in which the node's running request began; its own phase if it has none */
    void advance(Phase oldest) {
        boolean mayAdvance = switch (phase) {
            case UNAWARE -> true;
            case AWARE ->
                (oldest != Phase.UNAWARE || breaks(Rule.PREPARED_WAITS_FOR_EARLIER_REQUESTS))
                        && (!isGaining() || hasFetchedAll());
            case PREPARED ->
                cluster.haveAllReported(phase)
                        && (!isGaining() || hasFetchedAll() || breaks(Rule.A_GAINING_OWNER_COPIES));
            case READING_NEW -> oldest == phase || breaks(Rule.READY_WAITS_FOR_EARLIER_REQUESTS);
            case RECEIVED -> cluster.haveAllReported(phase);
            case READY, SETTLED -> false;
        };
        if (mayAdvance) {
            fetched = isGaining() ? 0 : fetched;
            phase = Phase.values()[phase.ordinal() + 1];
        }
    }

    void settle() {
        fetched = phase == Phase.SETTLED ? fetched : 0;
        phase = Phase.SETTLED;
    }
}
