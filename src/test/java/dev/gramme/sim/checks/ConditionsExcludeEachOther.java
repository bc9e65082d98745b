package dev.gramme.sim.checks;

import dev.gramme.http.Reply;
import dev.gramme.model.request.ConditionLock;
import dev.gramme.model.request.ConditionLock.Writer;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Version;
import dev.gramme.sim.clients.rest.CompetingClients;
import dev.gramme.sim.clients.rest.CompetingClients.Request;
import dev.gramme.sim.clients.rest.CompetingClients.Success;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that conditions hold in always-writable buckets. Of a key's writes with the same {@code If-Match}, at most
 * one succeeds, and of those with {@code If-None-Match: *}, one more for each delete that was sent before. Any attempt
 * counts, however late its answer is. Once the cluster has converged, no key may be left locked.
 */
public final class ConditionsExcludeEachOther {
    /** A write ignores a deadline that is over 64 s ahead, but that may come within reach while the write waits. */
    private static final long LONGEST_LOCK_MILLIS = 72_000;

    private final SimCluster cluster;
    private final List<String> found = new ArrayList<>();

    public ConditionsExcludeEachOther(SimCluster cluster) {
        this.cluster = cluster;
    }

    public List<String> check(CompetingClients clients) {
        clients.requests().stream().map(Request::key).distinct().toList().forEach(key -> checkWritable(key, clients));
        SortedMap<Key, List<Request>> byKey = new TreeMap<>();
        clients.requests()
                .forEach(each -> byKey.computeIfAbsent(each.key(), key -> new ArrayList<>())
                        .add(each));
        byKey.values().forEach(this::checkExclusion);
        return found;
    }

    private void checkExclusion(List<Request> ofKey) {
        List<Request> winners = ofKey.stream()
                .filter(request -> !request.successes().isEmpty())
                .sorted(Comparator.comparingLong(request -> success(request).answeredNanos()))
                .toList();
        for (int i = 0; i < winners.size(); i++) {
            Request winner = winners.get(i);
            List<Request> earlier = winners.subList(0, i).stream()
                    .filter(other -> Objects.equals(other.tag(), winner.tag()))
                    .toList();
            if (earlier.size() <= (winner.tag() == null ? deletesBefore(winner, ofKey) : 0)) {
                cluster.history().tally().judged(getClass());
            } else if (cluster.history().tally().judges(getClass(), excuse(earlier, winner))) {
                found.add(winner + " has succeeded, and so has " + earlier);
            }
        }
    }

    private static long deletesBefore(Request creation, List<Request> ofKey) {
        return ofKey.stream()
                .filter(other -> other.method().equals(HttpMethod.DELETE)
                        && other.madeNanos() < success(creation).answeredNanos())
                .count();
    }

    private static Success success(Request request) {
        return request.successes().getFirst();
    }

    /** The later write has missed an earlier one, in the lock or in the key itself. */
    private @Nullable Excuse excuse(List<Request> earlier, Request later) {
        Losses losses = cluster.history().losses();
        Success second = success(later);
        if (losses.votesLostNanos(later.key().conditionLock()).orElse(Losses.NEVER) <= second.answeredNanos()) {
            return Excuse.COPIES_LOST;
        }
        for (Request request : earlier) {
            Success first = success(request);
            if (losses.removals().hide(second.node(), false, first.answeredNanos(), second.invokedNanos())) {
                return Excuse.REMOVED_WHILE_CUT_OFF;
            }
            Excuse missed = losses.excuseForMissing(
                    Holdings.withKey(later.key()),
                    Ring.majorityOf(cluster.scenario().replicas()),
                    first.invokedNanos(),
                    first.answeredNanos(),
                    second.invokedNanos(),
                    second.answeredNanos());
            if (missed != null) {
                return missed;
            }
        }
        return null;
    }

    private void checkWritable(Key key, CompetingClients clients) {
        long beganNanos = cluster.timeline().nowNanos();
        Reply refusal = refusalOfWrite(key, clients);
        if (refusal != null && awaitLockThatClocksProlonged(key, clients, beganNanos)) {
            cluster.history().tally().excused(getClass(), Excuse.MOST_CLOCKS_WRONG);
            refusal = refusalOfWrite(key, clients);
        }
        if (refusal != null) {
            found.add("without faults or rivals, a conditional write of " + key + " gets "
                    + Bytes.of(refusal.body()).text());
        }
    }

    private @Nullable Reply refusalOfWrite(Key key, CompetingClients clients) {
        List<@Nullable Reply> answers = new ArrayList<>();
        clients.replace(key, answers::add);
        for (int step = 0; step < 700 && answers.isEmpty(); step++) {
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + 10 * Timeline.MILLI);
        }
        return !answers.isEmpty() && answers.getFirst() instanceof Reply reply && reply.status() != 204 ? reply : null;
    }

    /**
     * A lock that was left behind lasts until its holder's deadline. If that was still ahead of the refused write only
     * because the members' time has gone back, waits for it, and returns true.
     */
    private boolean awaitLockThatClocksProlonged(Key key, CompetingClients clients, long refusedNanos) {
        Version stored = cluster.mergedState(key.conditionLock()).latestValue();
        if (stored == null || !(ConditionLock.decode(stored.content().value()).holder() instanceof Writer holder)) {
            return false;
        }
        long nowMillis = cluster.serving().stream()
                .mapToLong(process -> cluster.node(process.node()).now().wallMillis())
                .min()
                .orElseThrow();
        long leftMillis = holder.deadlineMillis() + PutCommand.PROMPT_MILLIS - nowMillis;
        long leftThenMillis = leftMillis + (cluster.timeline().nowNanos() - refusedNanos) / Timeline.MILLI;
        long firstUsedNanos = clients.requests().stream()
                .filter(request -> request.key().equals(key))
                .mapToLong(Request::madeNanos)
                .min()
                .orElseThrow();
        long jumpMillis = cluster.history().times().spreadMillis(firstUsedNanos, refusedNanos);
        if (leftThenMillis < 0 || leftThenMillis > Math.min(jumpMillis, LONGEST_LOCK_MILLIS)) {
            return false;
        }
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + Math.max(0, leftMillis) * Timeline.MILLI);
        return true;
    }
}
