package dev.gramme.protocol.strong.model;

import dev.gramme.protocol.strong.model.Message.Ask;
import dev.gramme.protocol.strong.model.Message.Step;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The part of a node that looks and proposes. It has one request at a time, and gives that up for the next. */
final class Coordinator {
    private final Owner own;
    private final Cluster cluster;
    private int actor;
    private @Nullable Request request;

    Coordinator(Owner own, Cluster cluster) {
        this.own = own;
        this.cluster = cluster;
        this.actor = own.id;
    }

    Coordinator copyFor(Cluster other) {
        Coordinator copy = new Coordinator(other.owners().get(own.id), other);
        copy.actor = actor;
        copy.request = request;
        return copy;
    }

    List<Object> state() {
        return Arrays.asList(actor, request);
    }

    @Nullable
    Request request() {
        return request;
    }

    void giveUp() {
        request = null;
    }

    void restart() {
        giveUp();
        actor += cluster.breaks(Rule.A_RESTART_CHANGES_THE_ACTOR) ? 0 : Cluster.NODES;
    }

    Ask ask(Step step, int operation, Ballot ballot) {
        return new Ask(step, own.id, operation, own.rings(), own.countsIncomplete(), ballot, Version.NONE);
    }

    private Request begin(Operation operation, Step step, Ballot ballot) {
        return new Request(operation, own.phase(), cluster.latest(), ask(step, operation.number(), ballot), Map.of());
    }

    void look(Operation read) {
        if (mayLook()) {
            send(begin(read, Step.LOOK, Ballot.NONE));
        }
    }

    boolean mayLook() {
        return own.mayPropose() || cluster.breaks(Rule.A_LOOK_BEGINS_AT_AN_OWNER);
    }

    /** Begins a round with a new ballot. The clock may show any time. */
    void prepare(Operation operation, int clock) {
        if (own.mayPropose()) {
            int time =
                    Math.max(clock, Math.max(own.floor(), own.slot().promised().time() + 1));
            send(begin(operation, Step.PREPARE, new Ballot(time, actor, 0)));
        }
    }

    /** Begins a round, without a Prepare if it may. */
    void propose(Operation operation, int clock) {
        Slot slot = own.slot();
        boolean isOwnBallot =
                slot.accepted().actor() == actor || cluster.breaks(Rule.ONLY_ITS_ACTOR_CONTINUES_A_BALLOT);
        boolean isLatest =
                slot.hasVersion() && !slot.hasOpenPromise() && slot.accepted().time() >= own.floor();
        if (own.mayPropose() && isOwnBallot && isLatest) {
            accept(begin(operation, Step.PREPARE, slot.accepted()), slot.version());
        } else {
            prepare(operation, clock);
        }
    }

    private void accept(Request prepared, Version found) {
        Operation operation = prepared.operation();
        Version next = found.after(operation);
        boolean isUnchanged = operation.kind() == Operation.Kind.READ
                || (found.madeBy(operation.number()) != null && !cluster.breaks(Rule.REQUESTS_ARE_REMEMBERED))
                || (next.isRefusal() && cluster.breaks(Rule.REFUSALS_ARE_REMEMBERED));
        send(prepared.asking(prepared.ask().accept(isUnchanged ? found : next)));
    }

    private void send(Request next) {
        request = next;
        Ask ask = next.ask();
        if (!cluster.breaks(ask.step() == Step.LOOK ? Rule.A_LOOK_BEGINS_AT_AN_OWNER : Rule.THE_OWN_VOTE_COMES_FIRST)) {
            if (!own.vote(ask)) {
                giveUp();
                return;
            }
            answered(ask, own);
        }
        cluster.send(ask);
    }

    void answered(Ask ask, Owner owner) {
        if (request != null
                && request.ask().equals(ask)
                && !(owner == own && request.answers().containsKey(own.id))) {
            request = request.withAnswer(owner.id, ask.step() == Step.ACCEPT ? Slot.EMPTY : owner.slot());
        }
    }

    /** Goes on with the first majority that is enough. The argument decides the order in which they are tried. */
    void countAny(int order) {
        for (int voters = 0; voters < Cluster.SETS; voters++) {
            if (count(voters ^ order)) {
                return;
            }
        }
    }

    /** Goes on with the answers of these owners, and returns whether they were enough. */
    boolean count(int voters) {
        Request current = request;
        if (current == null
                || !cluster.isMajority(current.ask().rings(), voters)
                || !Rings.containsAll(current.answered(), voters)) {
            return false;
        }
        Step step = current.ask().step();
        if (step == Step.LOOK) {
            boolean hasOwn = Rings.contains(voters, own.id) || cluster.breaks(Rule.A_LOOK_BEGINS_AT_AN_OWNER);
            if (!hasOwn || !cluster.isSettled(voters, current.answers()::get)) {
                return false;
            }
            own.fsync();
        }
        // The mutant fsyncs its own vote only if the majority needs it.
        if (step != Step.LOOK && (Rings.contains(voters, own.id) || !cluster.breaks(Rule.THE_OWN_VOTE_IS_FSYNCED))) {
            if (!current.answers().containsKey(own.id)) {
                return false;
            }
            own.fsync();
        }
        Version found = cluster.found(voters, current.answers()::get);
        if (step == Step.PREPARE) {
            accept(current, found);
        } else {
            request = null;
            cluster.answer(current, step == Step.LOOK ? found : current.ask().version());
        }
        return true;
    }
}
