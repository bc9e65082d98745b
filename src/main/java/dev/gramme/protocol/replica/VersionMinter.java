package dev.gramme.protocol.replica;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.AttemptTimes;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import org.jspecify.annotations.Nullable;

/**
 * Gives each new version its dot and its hybrid logical time.
 *
 * <p>A context covers all dots of an actor up to some counter, so an actor may write a key only while this node holds
 * all its earlier versions of that key. Otherwise the node <i>renews</i> the actor: it switches to a new one. Writes
 * that it keeps only as hints have an actor of their own.
 */
final class VersionMinter {
    private final DotSource dots;
    private final HybridLogicalClock clock;
    private @Nullable Dot last;

    VersionMinter(DotSource dots, HybridLogicalClock clock) {
        this.dots = dots;
        this.clock = clock;
    }

    /**
     * Fixes the time at which the client asked for its put, and so its expiry. The node that received the request does
     * this once. However often the put is forwarded and applied, and however late, none of its versions is newer or
     * lives longer.
     *
     * @return {@code command} itself if its time is already fixed
     */
    PutCommand withRequestTime(PutCommand command, BucketProperties bucket, Now now) {
        if (command.requestTime() != 0) {
            return command;
        }
        long arrival = clock.tickAfter(command.seenTime(), now.wallMillis());
        long time =
                command.options().attempt() instanceof AttemptTimes attempt ? attempt.requestTime(arrival) : arrival;
        if (bucket.policy() == ConflictPolicy.STRONG || ClusterState.isAlwaysStrong(command.key())) {
            // A strong write's age counts from this time, so it must not run ahead as the hybrid clock can.
            time = Math.min(time, HybridLogicalClock.firstOf(now.wallMillis() + 1) - 1);
        }
        return command.dated(time, bucket.ttlSeconds(), now);
    }

    /**
     * Returns the dot of the version that a put creates.
     *
     * @param before what this node holds
     * @param owned whether as an owner, or as hints
     */
    Dot mint(PutCommand command, VersionSet before, boolean owned, Effects out) {
        long actor = owned ? dots.actor() : dots.hintActor();
        if (command.seen().counterOf(actor) > before.context().counterOf(actor)) {
            // The client has seen more of this actor's versions than this node holds. So this store has lost versions
            // that other nodes may have (see the package's description).
            renew(owned, out);
        }
        Dot dot = owned ? dots.mint() : dots.mintForHint();
        Invariants.check(last == null || last.actor() != dot.actor() || last.compareTo(dot) < 0, "counters only rise");
        last = dot;
        return dot;
    }

    /**
     * The time at which the client asked, but later than everything it has seen. A prompt put is also later than
     * everything stored here, even if the clock of the node that received it is slightly behind. A late put is not: the
     * stored versions may have been written since.
     */
    long time(PutCommand command, VersionSet before, EventContext event) {
        Now now = event.now();
        long requestTime = command.requestTime();
        clock.observe(requestTime, now.wallMillis());
        if (command.options().attempt() instanceof AttemptTimes attempt) {
            // The client may have sent several attempts of this write, and others may have written in between. So it
            // outranks only the stored versions that can't have come after it.
            long earlierTime = attempt.latestEarlierTime(before, event.cluster().retryWindow());
            return Math.max(requestTime, 1 + Math.max(command.seenTime(), earlierTime));
        }
        boolean prompt = now.wallMillis() - HybridLogicalClock.millis(requestTime) <= PutCommand.PROMPT_MILLIS;
        return Math.max(requestTime, 1 + Math.max(command.seenTime(), prompt ? before.latestTime() : 0));
    }

    private void renew(boolean owned, Effects out) {
        out.count(MetricEvent.ACTOR_RENEWED);
        if (owned) {
            dots.renewActor();
        } else {
            dots.renewHintActor();
        }
    }
}
