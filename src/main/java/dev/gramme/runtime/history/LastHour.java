package dev.gramme.runtime.history;

import dev.gramme.api.cluster.ClusterHistory;
import dev.gramme.api.cluster.ClusterHistory.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The samples of some nodes, and the cluster's events. Anything older than an hour is forgotten. Thread-safe. */
final class LastHour {
    static final int MAX_EVENTS = 200;
    /** A finding that returns within this time is the same occurrence. It covers a change of the examining member. */
    private static final int MAX_GAP_SECONDS = 30;
    /** Anything further in the future comes from a wrong clock. */
    private static final int MAX_AHEAD_SECONDS = 60;

    private static final int BRIEF_SECONDS = 120;
    private static final Pattern PERCENT = Pattern.compile("(\\d{1,3})%");

    /** A full list gives up its events in this order. */
    private enum Importance {
        EXPIRED,
        BRIEF_WARNING,
        CHANGE,
        WARNING,
        CRITICAL
    }

    private final LongSupplier clockSeconds;
    private final Map<String, SampleRing> rings = new TreeMap<>();
    private final List<Event> events = new ArrayList<>();

    LastHour(LongSupplier clockSeconds) {
        this.clockSeconds = clockSeconds;
    }

    long nowSeconds() {
        return clockSeconds.getAsLong();
    }

    private LongPredicate isKept() {
        long now = nowSeconds();
        return seconds -> seconds > now - SampleRing.KEPT_SECONDS && seconds <= now + MAX_AHEAD_SECONDS;
    }

    synchronized void addSample(String node, Map<Measure, Double> sample) {
        rings.values().removeIf(ring -> !ring.hasAny(isKept()));
        ringOf(node).put(nowSeconds(), measure -> sample.getOrDefault(measure, 0.0));
    }

    private SampleRing ringOf(String node) {
        return rings.computeIfAbsent(node, first -> new SampleRing());
    }

    /** Joins the event with other reports of the same occurrence. */
    synchronized void addEvent(Event event) {
        Event joined = event;
        for (Iterator<Event> all = events.iterator(); all.hasNext(); ) {
            Event known = all.next();
            if (isSameOccurrence(known, event)) {
                joined = join(known, joined);
                all.remove();
            }
        }
        events.add(joined);
        if (events.size() > MAX_EVENTS) {
            long now = nowSeconds();
            events.remove(Collections.min(
                    events,
                    Comparator.comparing((Event each) -> importance(each, now))
                            .thenComparingLong(Event::untilSeconds)));
        }
    }

    private static Importance importance(Event event, long nowSeconds) {
        long ageSeconds = nowSeconds - event.untilSeconds();
        if (ageSeconds >= SampleRing.KEPT_SECONDS) {
            return Importance.EXPIRED;
        }
        if (event.level().equals("critical")) {
            return Importance.CRITICAL;
        }
        if (isInstant(event)) {
            return Importance.CHANGE;
        }
        boolean mayContinue = ageSeconds <= MAX_GAP_SECONDS;
        return mayContinue || event.untilSeconds() - event.fromSeconds() >= BRIEF_SECONDS
                ? Importance.WARNING
                : Importance.BRIEF_WARNING;
    }

    private static boolean isInstant(Event event) {
        return event.kind().equals(Event.RESTART) || event.kind().equals(Event.RING);
    }

    private static boolean isSameOccurrence(Event a, Event b) {
        long gapSeconds = Math.max(a.fromSeconds() - b.untilSeconds(), b.fromSeconds() - a.untilSeconds());
        return a.id().equals(b.id()) && (isInstant(a) || gapSeconds <= MAX_GAP_SECONDS);
    }

    /**
     * A restart or ring change is dated by the member that saw it first. A finding keeps the title with the highest
     * percentage, which was its worst moment, or else its latest.
     */
    private static Event join(Event a, Event b) {
        if (isInstant(a)) {
            return a.fromSeconds() <= b.fromSeconds() ? a : b;
        }
        return Collections.max(
                        List.of(a, b),
                        Comparator.comparingInt(LastHour::percentIn).thenComparingLong(Event::untilSeconds))
                .during(Math.min(a.fromSeconds(), b.fromSeconds()), Math.max(a.untilSeconds(), b.untilSeconds()));
    }

    private static int percentIn(Event event) {
        Matcher found = PERCENT.matcher(event.title());
        return found.find() ? Integer.parseInt(found.group(1)) : 0;
    }

    synchronized void merge(ClusterHistory other) {
        LongPredicate isKept = isKept();
        other.nodes().forEach(samples -> ringOf(samples.node()).putAll(samples, isKept));
        other.events().stream()
                .filter(event -> isKept.test(event.untilSeconds()))
                .forEach(this::addEvent);
    }

    synchronized ClusterHistory read(long sinceSeconds, Predicate<String> isNodeWanted, List<String> silentNodes) {
        LongPredicate isWanted = isKept().and(seconds -> seconds >= sinceSeconds);
        return new ClusterHistory(
                nowSeconds(),
                SampleRing.STEP_SECONDS,
                rings.entrySet().stream()
                        .filter(ring -> isNodeWanted.test(ring.getKey())
                                && ring.getValue().hasAny(isWanted))
                        .map(ring -> ring.getValue().read(ring.getKey(), isWanted))
                        .toList(),
                events.stream()
                        .filter(event -> isWanted.test(event.untilSeconds()))
                        .sorted(Comparator.comparingLong(Event::fromSeconds))
                        .toList(),
                silentNodes);
    }
}
