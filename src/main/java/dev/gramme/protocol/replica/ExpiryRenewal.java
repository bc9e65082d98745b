package dev.gramme.protocol.replica;

import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Extends the life of values. It mints no dot: see {@link VersionSet#renewed}. */
final class ExpiryRenewal {
    private final PendingStateView stateView;
    private final StateMerger stateMerger;
    private final HintWriter hints;

    ExpiryRenewal(PendingStateView stateView, StateMerger stateMerger, HintWriter hints) {
        this.stateView = stateView;
        this.stateMerger = stateMerger;
        this.hints = hints;
    }

    /**
     * Gives the values that the client has read a later expiry, and merges them into what this node holds.
     *
     * @param hintFor null if this node owns the key, else the owner for which it stores the write as a hint
     * @param unserved further owners that must receive the write later, and for which no other node keeps a hint
     * @param fence of the result
     * @throws StoreBrokenException if the partition's store can't be read
     */
    WriteResult.Written renew(
            Renewal renewal,
            int partition,
            @Nullable NodeId hintFor,
            List<NodeId> unserved,
            long fence,
            EventContext event) {
        ClusterState clusterState = event.cluster();
        Now now = event.now();
        Effects out = event.out();
        Key key = renewal.key();
        ConflictPolicy policy = clusterState.policy(key);
        int bucketTtlSeconds = clusterState.bucket(key.bucket()).ttlSeconds();
        long expires = TimeToLive.expiresMillis(renewal.options().ttlSeconds(), bucketTtlSeconds, now.wallMillis());
        VersionSet renewed = renewal.replicaState().renewed(expires, now.wallMillis());
        stateMerger.observe(renewed, now);
        VersionSet after = hintFor == null
                ? stateMerger.absorb(stateView.owned(partition, key), key, renewed, clusterState, out)
                : stateView.hinted(partition, key).mergeAndRemember(renewed).applyPolicy(policy);
        long token = stateView.write(hints.withHints(partition, key, after, hintFor, unserved, policy, out), out);
        int siblings =
                after.resolve(policy).unexpired(now.wallMillis()).siblings().size();
        Version latest = latest(renewed, now);
        return new WriteResult.Written(
                token,
                after,
                latest.dot(),
                latest.time(),
                renewal.replicaState().context(),
                siblings,
                latest.content().expiresMillis(),
                fence);
    }

    /**
     * Returns the latest renewed version. If there is none, because the values have expired since they were read or the
     * key is deleted, returns the latest version of those.
     */
    private static Version latest(VersionSet renewed, Now now) {
        Version unexpired = renewed.unexpired(now.wallMillis()).latestValue();
        Version latest = unexpired == null ? renewed.latestValue() : unexpired;
        return latest == null ? renewed.siblings().getLast() : latest;
    }
}
