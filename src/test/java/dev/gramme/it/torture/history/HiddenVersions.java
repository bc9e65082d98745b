package dev.gramme.it.torture.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.DotRange;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Identifies the tombstone or expired value behind a 404 of a last-write-wins key. An attempt without an answer may
 * have made it, and then nothing else names it. The read's context has its exact time, and its dot among others. Both
 * the write and the dot are found by elimination, and a version that leaves any doubt stays unknown.
 */
final class HiddenVersions {
    /** The hybrid times between which a write has dated all its versions. */
    private record TimeBounds(long earliest, long latest) {
        static final TimeBounds NO_VERSION = new TimeBounds(1, 0);

        boolean contains(long time) {
            return earliest <= time && time <= latest;
        }
    }

    record Identified(Operation.Put write, Dot dot) {}

    private final List<Operation> writes;
    private final VersionLedger named;
    private final Circumstances circumstances;

    /** @param named the versions that answers have named */
    HiddenVersions(List<Operation> writes, VersionLedger named, Circumstances circumstances) {
        this.writes = writes;
        this.named = named;
        this.circumstances = circumstances;
    }

    Optional<Identified> identify(Operation.Hidden hidden) {
        if (named.all().stream().anyMatch(known -> known.version().time() == hidden.time())) {
            return Optional.empty();
        }
        List<Operation> authors = writes.stream()
                .filter(write -> boundsOfHidden(write).contains(hidden.time()))
                .toList();
        List<Dot> dots = latestDots(hidden.context()).stream()
                .filter(dot -> !isNamedBefore(dot, hidden.time()))
                .toList();
        boolean isCertain = authors.size() == 1 && dots.size() == 1 && named.find(dots.getFirst()) == null;
        return isCertain && authors.getFirst() instanceof Operation.Put put
                ? Optional.of(new Identified(put, dots.getFirst()))
                : Optional.empty();
    }

    /** Bounds the versions of this write that a read would not show. */
    private TimeBounds boundsOfHidden(Operation write) {
        long earliest = circumstances.earliestTime(write.beganNanos());
        if (!(write instanceof Operation.Put put)) {
            return new TimeBounds(earliest, Long.MAX_VALUE);
        }
        List<Write.Attempt> attempts = put.attempts();
        if (!put.vanishes() || attempts.stream().allMatch(attempt -> attempt.outcome() instanceof PutOutcome.Failed)) {
            return TimeBounds.NO_VERSION;
        }
        // A node may carry out an attempt without an answer at any later time, and delete an expired value too.
        return new TimeBounds(
                earliest,
                put.isDelete() && put.hasEnded()
                        ? circumstances.latestTime(
                                put.beganNanos(), attempts.getLast().answeredNanos())
                        : Long.MAX_VALUE);
    }

    /** An actor's latest dot was minted before this time, so that actor has made no version at this time. */
    private boolean isNamedBefore(Dot dot, long time) {
        return named.find(dot) instanceof VersionLedger.KnownVersion known
                && circumstances.latestTime(known.atNanos(), known.atNanos()) < time;
    }

    private static List<Dot> latestDots(CausalContext context) {
        return LongStream.concat(
                        IntStream.range(0, context.size()).mapToLong(context::actor),
                        context.ranges().stream().mapToLong(DotRange::actor))
                .distinct()
                .mapToObj(actor -> new Dot(actor, context.counterOf(actor)))
                .toList();
    }
}
