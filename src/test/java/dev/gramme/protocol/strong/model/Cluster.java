package dev.gramme.protocol.strong.model;

import dev.gramme.protocol.strong.model.Message.Ask;
import dev.gramme.protocol.strong.model.Message.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Four nodes, one key, and all messages that were ever sent. A step that is not possible now does nothing. */
final class Cluster {
    static final int NODES = 4;
    /** The number of sets of nodes. */
    static final int SETS = 1 << NODES;

    private final @Nullable Rule brokenRule;
    private final List<Owner> owners = new ArrayList<>();
    private final List<Coordinator> coordinators = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private History history = History.EMPTY;

    /** The highest phase that each node has reported. Others may go by it even after the node has lost its disk. */
    private final Phase[] reported = new Phase[NODES];

    private @Nullable Owner lastWiped;

    /** The purge that is being confirmed, and the owners that have confirmed it. */
    private Message.Forget purge = new Message.Forget(Rings.OLD, Slot.EMPTY, 0);

    private int confirmed;
    /** The last delete that an owner has forgotten. To the checks, a key without a version has this one. */
    private Version purged = Version.NONE;

    /** @param brokenRule the rule that the nodes ignore; null if they follow all */
    Cluster(@Nullable Rule brokenRule) {
        this.brokenRule = brokenRule;
        Arrays.fill(reported, Phase.UNAWARE);
        for (int id = 0; id < NODES; id++) {
            owners.add(new Owner(id, this));
            coordinators.add(new Coordinator(owners.get(id), this));
        }
    }

    /** Copies a cluster that has had no purge and no change of the ring, and will lose no second disk. */
    Cluster copy() {
        Cluster copy = new Cluster(brokenRule);
        copy.owners.replaceAll(owner -> owners.get(owner.id).copyFor(copy));
        copy.coordinators.clear();
        coordinators.forEach(coordinator -> copy.coordinators.add(coordinator.copyFor(copy)));
        copy.messages.addAll(messages);
        copy.history = history;
        return copy;
    }

    /** Returns a value that is equal for two such clusters if they behave alike. */
    List<Object> state() {
        List<Object> state = new ArrayList<>(List.of(history, Set.copyOf(messages)));
        owners.forEach(owner -> state.addAll(owner.state()));
        coordinators.forEach(coordinator -> state.addAll(coordinator.state()));
        return state;
    }

    boolean breaks(Rule rule) {
        return rule == brokenRule;
    }

    List<Owner> owners() {
        return owners;
    }

    Owner owner(int node) {
        return owners.get(node);
    }

    Coordinator coordinator(int node) {
        return coordinators.get(node);
    }

    // The network.

    List<Message> messages() {
        return messages;
    }

    void send(Message message) {
        messages.add(message);
    }

    /** Delivers the current step of a node's request. */
    void serve(int asking, int node) {
        Request request = coordinator(asking).request();
        if (request != null) {
            deliver(request.ask(), node);
        }
    }

    void deliver(Message message, int node) {
        Owner owner = owners.get(node);
        if (!message.rings().hasOwner(node)) {
            return;
        }
        switch (message) {
            case Ask ask -> {
                if (owner.serves(ask) && owner.vote(ask)) {
                    if (!breaks(Rule.ANSWERS_ARE_FSYNCED)) {
                        owner.fsync();
                    }
                    if (owner.isCountedFor(ask)) {
                        coordinator(ask.from()).answered(ask, owner);
                    }
                }
            }
            case Message.Copy copy -> owner.take(copy);
            case Message.Forget forget -> owner.forget(forget);
        }
    }

    // The meaning of answers.

    boolean isMajority(Rings rings, int voters) {
        if (rings == Rings.BOTH && (breaks(Rule.OLD_OWNERS_VOTE) || breaks(Rule.NEW_OWNERS_VOTE))) {
            return (breaks(Rule.OLD_OWNERS_VOTE) ? Rings.NEW : Rings.OLD).isMajority(voters);
        }
        return rings.isMajority(voters);
    }

    boolean isSettled(int voters, IntFunction<Slot> slots) {
        Slot first = slots.apply(Integer.numberOfTrailingZeros(voters));
        for (int node = 0; node < NODES; node++) {
            Slot slot = Rings.contains(voters, node) ? slots.apply(node) : first;
            if ((!slot.accepted().equals(first.accepted()) && !breaks(Rule.A_LOOK_NEEDS_EQUAL_SLOTS))
                    || (slot.hasOpenPromise() && !breaks(Rule.A_LOOK_SEES_PROMISES))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the version that was accepted at the highest ballot. */
    Version found(int voters, IntFunction<Slot> slots) {
        Slot highest = Slot.EMPTY;
        for (int node = 0; node < NODES; node++) {
            if (Rings.contains(voters, node) && slots.apply(node).accepted().isAbove(highest.accepted())) {
                highest = slots.apply(node);
            }
        }
        return highest.hasVersion() ? highest.version() : purged;
    }

    // Checks.

    Version latest() {
        return history.latest();
    }

    void answer(Request request, Version version) {
        history = history.answered(request.operation(), request.before(), version);
    }

    /** Checks what a Look or a Prepare would find if it began now, at any node and with any majority. */
    void probe() {
        for (Owner asking : owners) {
            if (coordinator(asking.id).mayLook()) {
                probe(asking, asking.mayPropose() ? Step.PREPARE : Step.LOOK);
            }
        }
    }

    private void probe(Owner asking, Step step) {
        Ask ask = coordinator(asking.id).ask(step, 0, Ballot.NONE);
        int answering = 0;
        for (Owner owner : owners) {
            if (ask.rings().hasOwner(owner.id) && owner.serves(ask) && owner.isCountedFor(ask)) {
                answering |= Rings.only(owner.id);
            }
        }
        IntFunction<Slot> slots = node -> owners.get(node).slot();
        for (int voters = 0; voters < SETS; voters++) {
            if (Rings.containsAll(answering, voters)
                    && isMajority(ask.rings(), voters)
                    && (step == Step.PREPARE || isSettled(voters, slots))) {
                History.checkIncludes(found(voters, slots), latest());
            }
        }
    }

    // Purges.

    /** The owner confirms its slot for a purge. If the others have confirmed another one, a new purge begins. */
    void confirm(Owner owner) {
        Slot slot = owner.slot();
        boolean isUndecided =
                slot.hasVersion() && slot.hasOpenPromise() && !breaks(Rule.ONLY_SETTLED_DELETES_ARE_PURGED);
        if (!owner.mayPurge() || slot.equals(Slot.EMPTY) || slot.version().hasValue() || isUndecided) {
            return;
        }
        Rings ring = owner.rings().settled();
        if (!slot.equals(purge.slot()) || ring != purge.rings() || confirmed == 0) {
            purge = new Message.Forget(
                    ring, slot, Math.max(purge.fence(), slot.promised().time()) + 1);
            confirmed = 0;
        }
        owner.fsync();
        confirmed |= Rings.only(owner.id);
        if (confirmed == ring.owners || (breaks(Rule.ALL_OWNERS_CONFIRM_A_PURGE) && ring.isMajority(confirmed))) {
            owners.stream().filter(each -> ring.hasOwner(each.id)).forEach(each -> each.adoptFence(purge.fence()));
            send(purge);
            confirmed = 0;
        }
    }

    void forgotten(Version delete) {
        purged = delete.place() > purged.place() ? delete : purged;
    }

    boolean hasPurged() {
        return purged.place() > 0;
    }

    // The change of the ring, and faults.

    void advance(Owner owner) {
        Request request = coordinator(owner.id).request();
        owner.advance(request == null ? owner.phase() : request.phase());
        if (reported[owner.id].isBefore(owner.phase())) {
            reported[owner.id] = owner.phase();
        }
    }

    boolean haveAllReported(Phase phase) {
        return !Collections.min(Arrays.asList(reported)).isBefore(phase);
    }

    /** The node settles if all are READY, or if it hears of a node that has settled. */
    void settle(Owner owner) {
        if (haveAllReported(Phase.READY) || owners.stream().anyMatch(each -> each.phase() == Phase.SETTLED)) {
            owner.settle();
        }
    }

    void crash(Owner owner) {
        owner.crash();
        coordinator(owner.id).restart();
    }

    /**
     * The owner loses its disk and adopts the rings of the member, or loses only its file if it is the member itself.
     * Nothing happens while an earlier loss is not mended.
     */
    void loseDisk(Owner owner, Owner member) {
        boolean isMended = lastWiped == null
                || (lastWiped.isComplete() && owners.stream().allMatch(each -> each.rings() == lastWiped.rings()))
                || (lastWiped.id == Rings.LEAVING && lastWiped.phase() == Phase.SETTLED);
        if (!isMended) {
            return;
        }
        owners.forEach(each -> reported[each.id] = each.phase()); // By now all have heard of the earlier loss.
        lastWiped = owner;
        if (owner == member) {
            owner.loseFile();
        } else {
            owner.loseDisk(member.rings());
        }
        coordinator(owner.id).restart();
        if (!breaks(Rule.A_LOSS_WITHDRAWS_A_CONFIRMATION)) {
            confirmed &= ~Rings.only(owner.id);
        }
    }
}
