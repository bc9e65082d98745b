package dev.gramme.protocol.tombstone.model;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.tombstone.model.ModelDisk.HintKey;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One member. The first {@link PurgeModel#OWNERS} members own the partition. */
final class ModelNode {
    final int id;
    final PurgeModel model;
    ModelDisk disk = new ModelDisk();
    /** The current fence, which new requests carry; never below the promised one. */
    long fence;

    boolean incomplete;
    private int bootId;

    private final SortedSet<Integer> comparedWith = new TreeSet<>();
    final ModelRequests requests = new ModelRequests(this);
    /** The highest fence that this node has heard of as a leader. */
    private long highest;

    private @Nullable ModelRound round;

    ModelNode(int id, PurgeModel model) {
        this.id = id;
        this.model = model;
    }

    boolean owns() {
        return id < PurgeModel.OWNERS;
    }

    /** Loses all that is only in memory. */
    void restart() {
        bootId++;
        requests.clear();
        round = null;
        fence = disk.promisedFence;
        comparedWith.clear();
        // The marker of an incomplete partition is on the disk, so it stays.
    }

    /** The fence of this node's answer: its own data has the current fence, hints have the promised one. */
    long fenceOf(int key) {
        return disk.hinted(key).isEmpty() ? fence : disk.promisedFence;
    }

    private VersionSet read(int key) {
        return owns() ? disk.state(key).merge(disk.hinted(key)) : disk.hinted(key);
    }

    /** Sends hints to their owners. They are dropped when the owners have them. */
    void deliverHints() {
        for (SortedMap.Entry<HintKey, VersionSet> hint : new TreeMap<>(disk.hints).entrySet()) {
            HintKey hintKey = hint.getKey();
            if (hintKey.owner() == id) {
                disk.merge(hintKey.key(), hint.getValue());
                disk.hints.remove(hintKey);
            } else {
                long old = disk.promisedFence;
                model.send(id, hintKey.owner(), new ModelMessage.Put(0, hintKey.key(), hint.getValue(), old, -1));
            }
        }
    }

    /** Sends all states to another owner, as an exchange does. */
    void sendStateTo(int owner) {
        if (!incomplete) {
            disk.store.forEach((key, state) -> model.send(id, owner, new ModelMessage.Put(0, key, state, fence, -1)));
        }
        // An owner without data must also hear of purges that it has not promised.
        model.send(id, owner, new ModelMessage.Pulled(new TreeMap<>(), disk.purgedFence, 0));
    }

    void handle(int from, ModelMessage message) {
        switch (message) {
            case ModelMessage.Put put -> take(from, put);
            case ModelMessage.PutReply reply -> replied(from, reply);
            case ModelMessage.Get get ->
                model.send(
                        id,
                        from,
                        new ModelMessage.GetReply(
                                get.op(),
                                read(get.key()),
                                fenceOf(get.key()),
                                disk.purgedFence,
                                owns() && !incomplete));
            case ModelMessage.GetReply reply -> {
                requests.replied(from, reply);
                heardOf(reply.purgedFence());
            }
            case ModelMessage.Ask ask -> {
                if (owns() && !incomplete) {
                    model.send(
                            id,
                            from,
                            new ModelMessage.Candidates(ask.round(), deleted(), fence, disk.purgedFence, bootId));
                }
            }
            case ModelMessage.Raise raise -> raise(from, raise);
            case ModelMessage.Commit commit -> commit(commit);
            case ModelMessage.Pull ignored -> {
                if (!incomplete) {
                    model.send(
                            id,
                            from,
                            new ModelMessage.Pulled(new TreeMap<>(disk.store), disk.purgedFence, disk.promisedFence));
                }
            }
            case ModelMessage.Pulled pulled -> pulled(from, pulled);
            case ModelMessage.Candidates candidates -> inRound(r -> r.confirmed(from, candidates));
            case ModelMessage.Promised promised -> inRound(r -> r.promised(from, promised));
        }
    }

    /** Begins a round, or continues it. */
    void lead() {
        if (round == null) {
            round = new ModelRound(this, model.nextOperation(), highest);
        }
        inRound(ModelRound::tick);
    }

    private void inRound(Predicate<ModelRound> step) {
        ModelRound going = round;
        if (going != null && step.test(going)) {
            highest = going.highest();
            round = null;
        }
    }

    private void take(int from, ModelMessage.Put put) {
        boolean ok = put.hintFor() < 0 || put.hintFor() == id
                ? owns() && (put.fence() >= disk.purgedFence || !model.holds(Rule.OWNERS_REFUSE_OLD_FENCES))
                : put.fence() >= disk.promisedFence || !model.holds(Rule.FALLBACKS_REFUSE_OLD_FENCES);
        if (ok && (put.hintFor() < 0 || put.hintFor() == id)) {
            disk.merge(put.key(), put.state());
        } else if (ok) {
            disk.hint(new HintKey(put.key(), put.hintFor()), put.state());
        }
        model.send(
                id,
                from,
                new ModelMessage.PutReply(
                        put.op(), put.key(), put.hintFor(), ok, put.state(), ok ? 0 : disk.purgedFence));
    }

    private void replied(int from, ModelMessage.PutReply reply) {
        heardOf(reply.purgedFence());
        HintKey hintKey = new HintKey(reply.key(), from);
        if (reply.ok() && reply.hintFor() < 0 && reply.state().equals(disk.hints.get(hintKey))) {
            disk.hints.remove(hintKey);
        }
        requests.replied(from, reply);
    }

    private SortedMap<Integer, VersionSet> deleted() {
        SortedMap<Integer, VersionSet> deleted = new TreeMap<>();
        disk.store.forEach((key, state) -> {
            if (!state.isEmpty() && state.values().isEmpty()) {
                deleted.put(key, state);
            }
        });
        return deleted;
    }

    private void raise(int from, ModelMessage.Raise raise) {
        heardOf(model.holds(Rule.NO_PROMISE_AFTER_DATA_LOSS) ? raise.purgedFence() : 0);
        boolean isOtherBoot = owns() && raise.bootId() != bootId && model.holds(Rule.NO_PROMISE_AFTER_DATA_LOSS);
        if (incomplete || isOtherBoot && model.holds(Rule.CONFIRM_BEFORE_PROMISE)) {
            model.send(id, from, new ModelMessage.Promised(raise.round(), -1));
            return;
        }
        if (raise.fence() < fence) {
            model.send(id, from, new ModelMessage.Promised(raise.round(), fence));
            return;
        }
        fence = raise.fence();
        if ((!requests.hasOlderThan(fence) || !model.holds(Rule.OLD_REQUESTS_ARE_OVER))
                && (disk.hints.isEmpty() || !model.holds(Rule.NO_HINT_IS_KEPT))) {
            disk.promisedFence = model.holds(Rule.PROMISES_ARE_DURABLE) ? fence : disk.promisedFence;
            model.send(id, from, new ModelMessage.Promised(raise.round(), fence));
        }
    }

    private void commit(ModelMessage.Commit commit) {
        heardOf(commit.fence());
        if (commit.fence() <= disk.purgedFence) {
            return;
        }
        commit.deleted().forEach((key, state) -> {
            if (disk.state(key).equals(state) || !model.holds(Rule.DIGESTS_ARE_COMPARED)) {
                model.keyPurged();
                disk.store.remove(key);
            }
        });
        disk.purgedFence = commit.fence();
    }

    /**
     * Owners purge only what this node has promised. If it knows of no such promise, its disk was put back to an
     * earlier time or replaced.
     */
    private void heardOf(long purgedFence) {
        if (purgedFence > disk.promisedFence && model.holds(Rule.DATA_LOSS_QUARANTINES)) {
            disk = new ModelDisk();
            disk.promisedFence = purgedFence;
            disk.purgedFence = purgedFence;
            restart();
            incomplete = owns();
        }
    }

    void pullIfIncomplete() {
        if (incomplete) {
            for (int owner = 0; owner < PurgeModel.OWNERS; owner++) {
                if (owner != id && !comparedWith.contains(owner)) {
                    model.send(id, owner, new ModelMessage.Pull());
                }
            }
        }
    }

    private void pulled(int from, ModelMessage.Pulled pulled) {
        heardOf(pulled.purgedFence());
        if (incomplete && pulled.promisedFence() >= disk.promisedFence) {
            pulled.store().forEach(disk::merge);
            comparedWith.add(from);
            incomplete = comparedWith.size() < PurgeModel.OWNERS - 1;
        }
    }
}
