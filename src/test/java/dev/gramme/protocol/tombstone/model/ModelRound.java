package dev.gramme.protocol.tombstone.model;

import dev.gramme.model.version.VersionSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One purge round, as its leader sees it. It is kept in memory only: each of its three steps relies on facts that stay
 * true.
 */
final class ModelRound {
    /** The low bits of a fence. They hold the round's number, so that no two rounds share a fence. */
    private static final int UNIQUE_BITS = 20;

    private static final int COMMITS_SENT = 3;

    private final ModelNode leader;
    private final PurgeModel model;
    private final int number;
    private final SortedMap<Integer, ModelMessage.Candidates> confirmed = new TreeMap<>();
    private final SortedSet<Integer> promisedBy = new TreeSet<>();
    private long highest;
    private long purgedFence;
    /** 0 until it is chosen. */
    private long fence;

    private @Nullable SortedMap<Integer, VersionSet> deleted;
    private int commits;

    ModelRound(ModelNode leader, int number, long highest) {
        this.leader = leader;
        this.model = leader.model;
        this.number = number;
        this.highest = Math.max(highest, leader.fence);
        if (!model.holds(Rule.CONFIRM_BEFORE_PROMISE)) {
            chooseFence();
        }
    }

    private void chooseFence() {
        fence = ((highest >> UNIQUE_BITS) + 1 << UNIQUE_BITS) + number;
    }

    long highest() {
        return highest;
    }

    /**
     * Repeats the requests that were not answered.
     *
     * @return whether the round is over
     */
    boolean tick() {
        if (deleted == null && (model.holds(Rule.CONFIRM_BEFORE_PROMISE) || promisedBy.size() == members())) {
            for (int owner = 0; owner < owners(); owner++) {
                if (!confirmed.containsKey(owner)) {
                    model.send(leader.id, owner, new ModelMessage.Ask(number));
                }
            }
        }
        if (fence != 0) {
            for (int member = 0; member < members(); member++) {
                if (!promisedBy.contains(member)) {
                    ModelMessage.Candidates owner = confirmed.get(member);
                    int bootId = owner == null ? 0 : owner.bootId();
                    model.send(leader.id, member, new ModelMessage.Raise(number, fence, purgedFence, bootId));
                }
            }
        }
        return commitIfPromised();
    }

    private int owners() {
        return PurgeModel.OWNERS;
    }

    private int members() {
        return model.holds(Rule.ALL_MEMBERS_PROMISE) ? PurgeModel.MEMBERS : PurgeModel.OWNERS;
    }

    boolean confirmed(int owner, ModelMessage.Candidates candidates) {
        if (candidates.round() != number || deleted != null) {
            return false;
        }
        confirmed.put(owner, candidates);
        highest = Math.max(highest, candidates.fence());
        purgedFence = Math.max(purgedFence, candidates.purgedFence());
        if (confirmed.size() == owners()) {
            SortedMap<Integer, VersionSet> common = new TreeMap<>();
            candidates.deleted().forEach((key, state) -> {
                if (confirmed.values().stream()
                        .allMatch(c -> state.equals(c.deleted().get(key)))) {
                    common.put(key, state);
                }
            });
            deleted = common;
            if (fence == 0) {
                chooseFence();
            }
            return common.isEmpty() || tick();
        }
        return false;
    }

    boolean promised(int member, ModelMessage.Promised promise) {
        if (promise.round() != number) {
            return false;
        }
        highest = Math.max(highest, promise.fence());
        if (promise.fence() != fence) {
            return true;
        }
        promisedBy.add(member);
        return commitIfPromised();
    }

    private boolean commitIfPromised() {
        SortedMap<Integer, VersionSet> keys = deleted;
        if (keys == null || promisedBy.size() < members()) {
            return false;
        }
        for (int owner = 0; owner < owners(); owner++) {
            model.send(leader.id, owner, new ModelMessage.Commit(fence, keys));
        }
        commits++;
        return commits >= COMMITS_SENT;
    }
}
