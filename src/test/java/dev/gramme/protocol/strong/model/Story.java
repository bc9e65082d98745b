package dev.gramme.protocol.strong.model;

import static dev.gramme.protocol.strong.model.Rings.GAINING;
import static dev.gramme.protocol.strong.model.Rings.LEAVING;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs that are written by hand, for rules that few seeds need. Each breaks a guarantee without its rule. With the
 * rule, one of its steps does nothing.
 */
final class Story {
    static final Map<Rule, Consumer<Story>> BY_RULE = Map.ofEntries(
            Map.entry(Rule.THE_OWN_VOTE_IS_FSYNCED, Story::theProposerCrashesDuringARebuild),
            Map.entry(Rule.A_LOOK_BEGINS_AT_AN_OWNER, Story::aLookCountsALostVote),
            Map.entry(Rule.ONLY_SETTLED_DELETES_ARE_PURGED, Story::anUndecidedDeleteIsPurged),
            Map.entry(Rule.ONLY_SETTLED_OWNERS_PROPOSE, Story::aRebuildMissesTheProposer),
            Map.entry(Rule.A_WIPED_OWNER_STAYS_INCOMPLETE, Story::aSettledOwnerFallsBackIntoTheChange),
            Map.entry(Rule.A_READY_OWNER_STAYS_INCOMPLETE, Story::aReadyOwnerLosesAWriteOfTheNewOwners),
            Map.entry(Rule.A_REBUILD_NEEDS_THE_SAME_RING, Story::theLeavingOwnerCountsALostVote),
            Map.entry(Rule.AWARE_OWNERS_REFUSE_THE_OLD_RING, Story::theOldOwnersDecideAfterTheTransfer),
            Map.entry(Rule.PREPARED_WAITS_FOR_EARLIER_REQUESTS, Story::theSourceEndsARoundAfterTheTransfer),
            Map.entry(Rule.TRANSFERS_WAIT_FOR_ALL_PREPARED, Story::theSourceEndsARoundAfterTheTransfer),
            Map.entry(Rule.A_GAINING_OWNER_LEARNS_THE_FLOOR, Story::theGainingOwnerAcceptsAPurgedWrite),
            Map.entry(Rule.AN_UNKNOWN_PURGE_SETS_DATA_ASIDE, Story::aRebuildBeginsAtTheFormerOwner),
            Map.entry(Rule.AN_INCOMPLETE_GAINING_OWNER_ASKS_ALL, Story::theGainingOwnerCopiesBeforeItsSourceVotes),
            Map.entry(Rule.READY_NODES_COUNT_NO_INCOMPLETE_OWNER, Story::theGainingOwnerLosesAWrite),
            Map.entry(Rule.READY_WAITS_FOR_EARLIER_REQUESTS, Story::anEarlyRoundCountsTheWipedGainingOwner));

    // The owners by both rings.
    private static final int X = 1;
    private static final int Y = 2;
    private static final int[] ALL = {LEAVING, X, Y, GAINING};

    /** A time above that of all other ballots. */
    private static final int LATE = 100;

    private final Cluster cluster;
    private int operations;

    Story(@Nullable Rule brokenRule) {
        this.cluster = new Cluster(brokenRule);
    }

    private void theProposerCrashesDuringARebuild() {
        begin(LEAVING, Operation.Kind.WRITE, 0);
        goOn(LEAVING, X);
        cluster.serve(LEAVING, X);
        loseDisk(X, Y);
        fetch(X, Y);
        cluster.serve(LEAVING, Y);
        cluster.coordinator(LEAVING).count(Rings.only(X) | Rings.only(Y));
        cluster.crash(cluster.owner(LEAVING));
        fetch(X, LEAVING);
    }

    private void aLookCountsALostVote() {
        begin(X, Operation.Kind.WRITE, 0);
        goOn(X, Y);
        Message accept = cluster.messages().getLast();
        look(GAINING, X);
        loseDisk(X, Y);
        fetch(X, ALL);
        cluster.deliver(accept, Y);
        goOn(GAINING, Y);
    }

    private void anUndecidedDeleteIsPurged() {
        write(LEAVING, X, Y);
        begin(LEAVING, Operation.Kind.DELETE, 0);
        begin(X, Operation.Kind.WRITE, 0);
        cluster.serve(X, Y);
        deliver(cluster.owner(LEAVING).copy(), ALL);
        deliver(cluster.owner(X).copy(), ALL);
        cluster.owners().forEach(cluster::confirm);
        Message forget = cluster.messages().getLast();
        goOn(X);
        deliver(forget, ALL);
        look(Y, LEAVING, Y);
    }

    private void aRebuildMissesTheProposer() {
        advance(Phase.AWARE, X, GAINING);
        begin(GAINING, Operation.Kind.WRITE, LATE);
        goOn(GAINING, X);
        loseDisk(X, Y);
        fetch(X, ALL);
        write(X, LEAVING);
        advance(Phase.AWARE, X, Y);
        goOn(GAINING, Y);
        goOn(GAINING, X, Y);
    }

    /** The gaining owner never settles here, so its word that it has not would not help. */
    private void aSettledOwnerFallsBackIntoTheChange() {
        advance(Phase.READY, ALL);
        settle(X);
        write(X, GAINING);
        loseDisk(X, Y);
        fetch(X, ALL);
    }

    private void aReadyOwnerLosesAWriteOfTheNewOwners() {
        advance(Phase.READY, ALL);
        settle(GAINING);
        write(GAINING, X);
        loseDisk(X, X);
        fetch(X, ALL);
    }

    private void theLeavingOwnerCountsALostVote() {
        advance(Phase.READY, ALL);
        begin(LEAVING, Operation.Kind.WRITE, 0);
        goOn(LEAVING, X, Y);
        goOn(LEAVING, X);
        settle(GAINING);
        loseDisk(X, GAINING);
        fetch(X, ALL);
        goOn(LEAVING, Y);
    }

    /** X reports PREPARED, loses its disk, and is rebuilt by owners that have not heard of the change. */
    private void xForgetsTheChange() {
        advance(Phase.PREPARED, X, GAINING);
        loseDisk(X, Y);
        fetch(X, ALL);
    }

    private void theOldOwnersDecideAfterTheTransfer() {
        xForgetsTheChange();
        advance(Phase.RECEIVED, LEAVING, Y, GAINING);
        write(X, LEAVING);
        endTheChange();
    }

    private void theSourceEndsARoundAfterTheTransfer() {
        xForgetsTheChange();
        begin(LEAVING, Operation.Kind.WRITE, 0);
        advance(Phase.RECEIVED, LEAVING, Y, GAINING);
        goOn(LEAVING, X);
        goOn(LEAVING, X);
        endTheChange();
    }

    private void theGainingOwnerAcceptsAPurgedWrite() {
        advance(Phase.AWARE, X);
        begin(X, Operation.Kind.WRITE, 0);
        goOn(X, LEAVING, Y);
        Message accept = cluster.messages().getLast();
        loseDisk(X, Y);
        fetch(X, ALL);
        deleteAndPurge();
        advance(Phase.AWARE, ALL);
        deliver(accept, GAINING);
    }

    private void aRebuildBeginsAtTheFormerOwner() {
        write(X, ALL);
        endTheChange();
        settle(X);
        settle(GAINING);
        deleteAndPurge();
        loseDisk(X, LEAVING);
        fetch(X, LEAVING);
        settle(X);
        fetch(X, ALL);
    }

    private void theGainingOwnerLosesAWrite() {
        advance(Phase.READY, ALL);
        settle(GAINING);
        write(GAINING, Y);
        loseDisk(GAINING, X);
        advance(Phase.PREPARED, GAINING);
    }

    private void theGainingOwnerCopiesBeforeItsSourceVotes() {
        advance(Phase.PREPARED, ALL);
        begin(X, Operation.Kind.WRITE, 0);
        goOn(X, LEAVING, GAINING);
        goOn(X, GAINING);
        loseDisk(GAINING, GAINING);
        fetch(GAINING, ALL);
        goOn(X, LEAVING);
        endTheChange();
    }

    private void anEarlyRoundCountsTheWipedGainingOwner() {
        advance(Phase.RECEIVED, ALL);
        begin(X, Operation.Kind.WRITE, LATE);
        theGainingOwnerLosesAWrite();
        goOn(X, LEAVING, GAINING);
        goOn(X, LEAVING, GAINING);
    }

    // The steps of the stories.

    private void begin(int node, Operation.Kind kind, int clock) {
        cluster.coordinator(node).propose(new Operation(++operations, kind), clock);
    }

    /** The current step of the node's request reaches these owners, and the node counts the answers. */
    private void goOn(int node, int... reached) {
        for (int owner : reached) {
            cluster.serve(node, owner);
        }
        cluster.coordinator(node).countAny(0);
        cluster.probe();
    }

    private void write(int node, int... reached) {
        begin(node, Operation.Kind.WRITE, 0);
        goOn(node, reached);
        goOn(node, reached);
        cluster.coordinator(node).giveUp();
    }

    private void deleteAndPurge() {
        begin(Y, Operation.Kind.DELETE, 0);
        goOn(Y, ALL);
        goOn(Y, ALL);
        cluster.owners().forEach(cluster::confirm);
        deliver(cluster.messages().getLast(), ALL);
    }

    private void look(int node, int... reached) {
        cluster.coordinator(node).look(new Operation(++operations, Operation.Kind.READ));
        goOn(node, reached);
    }

    private void deliver(Message message, int... reached) {
        for (int node : reached) {
            cluster.deliver(message, node);
        }
        cluster.probe();
    }

    private void loseDisk(int node, int adoptsFrom) {
        cluster.loseDisk(cluster.owner(node), cluster.owner(adoptsFrom));
    }

    private void fetch(int node, int... peers) {
        for (int peer : peers) {
            cluster.owner(node).fetch(cluster.owner(peer));
        }
        cluster.probe();
    }

    /** These nodes go as far as they may, up to the phase. */
    private void advance(Phase goal, int... nodes) {
        for (int round = 0; round < Phase.values().length; round++) {
            for (int node : nodes) {
                if (cluster.owner(node).phase().isBefore(goal)) {
                    fetch(node, ALL);
                    cluster.advance(cluster.owner(node));
                }
            }
        }
        cluster.probe();
    }

    private void settle(int node) {
        cluster.settle(cluster.owner(node));
        cluster.probe();
    }

    private void endTheChange() {
        advance(Phase.READY, ALL);
        settle(Y);
    }
}
