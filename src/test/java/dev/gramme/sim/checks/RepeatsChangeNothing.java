package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.sim.clients.rest.RestClient;
import dev.gramme.sim.clients.rest.RestOperation;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a repeated request leaves the same state. Once the cluster has converged, each acknowledged request of
 * the {@linkplain RestClient clients without contexts} is sent again. It must be acknowledged again, and its key must
 * keep the same versions, whatever was written since.
 *
 * <p>This holds as long as the key has room for the idempotency key. A purged tombstone takes that memory with it, and
 * so does the loss of all disks that stored the write.
 */
public final class RepeatsChangeNothing {
    private static final int MAX_REQUESTS = 60;
    private static final int MAX_STEPS = 300;

    private final SimCluster cluster;
    private final Randomness random;

    public RepeatsChangeNothing(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random().fork("repeated requests");
    }

    public List<String> check(List<RestClient> clients) {
        List<String> found = new ArrayList<>();

        clients.stream()
                .flatMap(client -> client.acknowledged().stream())
                .filter(operation -> !versionsOf(operation.write()).isEmpty())
                .filter(operation -> cluster.history().tally().judges(getClass(), excuse(operation.write())))
                .limit(MAX_REQUESTS)
                .forEach(operation -> repeat(operation, found));
        return found;
    }

    private List<VersionLedger.KnownVersion> versionsOf(Write write) {
        return cluster.history().ledger().ofWrite(write.number());
    }

    private @Nullable Excuse excuse(Write write) {
        History history = cluster.history();
        boolean isPurged = versionsOf(write).stream()
                .anyMatch(known -> history.purgedStates()
                        .context(write.key())
                        .covers(known.version().dot()));
        boolean mayBePurgedNow = cluster.isPurging()
                && cluster.mergedState(write.key()).values().stream()
                        .allMatch(value -> value.content().expiresMillis() != 0);
        boolean isLost = write.attempts().stream()
                .filter(Write.Attempt::acknowledged)
                .allMatch(a -> history.losses()
                                .excuseForLosing(
                                        Holdings.withWrite(write.key(), a), a.w(), a.invokedNanos(), a.answeredNanos())
                        != null);
        if (isPurged || mayBePurgedNow || isLost) {
            return Excuse.RETRY_FORGOTTEN;
        }
        return versionsOf(write).stream().anyMatch(history.ledger().forgetting()::isOutOfWindow)
                ? Excuse.RETRY_WINDOW_OVER
                : null;
    }

    private void repeat(RestOperation operation, List<String> found) {
        Write write = operation.write();
        List<Dot> before = dots(write.key());
        int[] status = {-1};
        operation.send(cluster, random.pick(cluster.serving()), answer -> status[0] = answer);
        for (int step = 0; step < MAX_STEPS && status[0] < 0; step++) {
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + 10 * Timeline.MILLI);
        }
        // The other replicas may still be about to store it.
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + 20 * Timeline.MILLI);
        List<Dot> after = dots(write.key());
        // If faulty memory has altered the stored value, the repetition looks like another write with the same key.
        boolean isRightlyRefused = status[0] == 422
                && !cluster.history()
                        .tally()
                        .judges(getClass(), cluster.history().ledger().excuseForAltered(write));
        if ((status[0] != 204 && !isRightlyRefused) || !before.equals(after)) {
            found.add(write + " of " + write.key() + " was acknowledged. Its repetition was answered with " + status[0]
                    + ", and changed the versions " + before + " to " + after);
        }
    }

    /** Returns the versions of the key as readers see them. */
    private List<Dot> dots(Key key) {
        ConflictPolicy policy = Bucket.isLastWriteWins(key) ? ConflictPolicy.LAST_WRITE_WINS : ConflictPolicy.SIBLINGS;
        return cluster.mergedState(key).resolve(policy).siblings().stream()
                .map(Version::dot)
                .toList();
    }
}
