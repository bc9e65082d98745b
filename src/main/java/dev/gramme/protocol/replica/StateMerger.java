package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RetiredBuckets;
import dev.gramme.protocol.core.report.MetricEvent;

/**
 * Merges a state from another node into the one that this node holds as an owner. The merge itself is
 * {@link VersionSet#mergeAndRemember}. This class adds the bucket's conflict policy, and two checks: whether this
 * node's store has lost versions, and whether two copies of one version differ.
 *
 * <p>If the store has lost versions of this node's actor, that actor's next write would seem to replace versions that
 * it never saw, so the node switches to a new actor.
 */
final class StateMerger {
    private final DotSource dots;
    private final HybridLogicalClock clock;

    StateMerger(DotSource dots, HybridLogicalClock clock) {
        this.dots = dots;
        this.clock = clock;
    }

    /** Moves this node's clock past the times of the state's versions. */
    void observe(VersionSet state, Now now) {
        for (int i = 0; i < state.siblings().size(); i++) {
            clock.observe(state.siblings().get(i).time(), now.wallMillis());
        }
    }

    /**
     * Whether {@link #absorb} would have nothing to report or to keep, if this node holds the very state that the only
     * version of this one has replaced.
     */
    boolean hasNothingToCheck(Key key, VersionSet state, EventContext event) {
        return state.siblings().size() == 1
                && state.siblings().getFirst().dot().actor() != dots.actor()
                && !state.replaced().isFarAhead(event.now().wallMillis())
                && !RetiredBuckets.isRetired(key.bucket(), event.cluster());
    }

    /** Returns the merged state, under the bucket's conflict policy. */
    VersionSet absorb(VersionSet owned, Key key, VersionSet state, EventContext event) {
        Effects out = event.out();
        long actor = dots.actor();
        // Only strong keys have a register. Their context names only the latest version, so it can't reveal a loss.
        boolean isStrong = state.register() != null || owned.register() != null;
        if (!isStrong && state.context().counterOf(actor) > owned.context().counterOf(actor)) {
            // Another node has seen more of this actor's versions than this node holds, so this store has lost some.
            dots.renewActor();
            out.count(MetricEvent.ACTOR_RENEWED);
        }
        // Two copies of one version differ, which normally means that one was altered. Index entries of tables are
        // exempt: their dot is only their time, so two owners of an item may give one dot different projections.
        if (owned.contradicts(state) && (isStrong || !TableBuckets.isOfIndex(key.bucket()))) {
            out.count(MetricEvent.VERSION_ALTERED);
            out.versionAltered(key);
        }
        // A late hint or a repair brings an item of a deleted table, whose background delete may have passed the key.
        if (RetiredBuckets.isRetired(key.bucket(), event.cluster())
                && !TableBuckets.isOfIndex(key.bucket())
                && state.values().stream().anyMatch(value -> !owned.context().covers(value.dot()))) {
            out.deletedItemsFound(key.bucket());
        }
        long nowMillis = event.now().wallMillis();
        // A version from a clock that was far ahead makes the remembered writes of both states look old. Keep those
        // that are recent by this node's clock, or their retries would act again.
        return owned.mergeAndRemember(state)
                .rememberingRecent(owned, nowMillis)
                .rememberingRecent(state, nowMillis)
                .applyPolicy(event.cluster().policy(key))
                .within(event.cluster().retryWindow());
    }
}
