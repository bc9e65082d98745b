package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Expiry;
import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import io.vertx.core.json.Json;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes a document from its changes: the specification of {@code docs/develop/documents.md}. It forgets nothing,
 * knows no replicas, and shares no logic with the product. JSON is maps, lists, strings and decimals here.
 */
public final class ReferenceDocument {
    public static final Object ABSENT = "<absent>";
    public static final long NEVER = Long.MAX_VALUE;
    private static final Set<String> ELEMENTS = Set.of("item", "member", "appended");

    /** The rules. A test breaks each, to show that its histories would notice. */
    public enum Rule {
        ONLY_EARLIEST_ATTEMPT_ACTS,
        SEEING_ONE_ATTEMPT_IS_SEEING_ALL,
        EXPIRED_DOCUMENT_IS_EMPTIED,
        ONLY_SEEN_IS_REMOVED,
        CONTAINERS_ARE_MARKED,
        PUT_IS_A_DIFFERENCE,
        ARRAYS_ARE_COMPARED_BY_ELEMENT,
        DISTINCT_OBJECTS_ARE_A_SET,
        PUT_ORDERS_ELEMENTS
    }

    /**
     * A client's request.
     *
     * @param body of a PUT or PATCH; empty for a DELETE or a renewal
     * @param hasReadNothing whether the read before a PUT has found the document expired
     */
    public record Request(
            String key, String method, String body, ExpiryRule rule, long askedMillis, boolean hasReadNothing) {}

    /**
     * One attempt of a request.
     *
     * @param deadline the expiry that its answer has named
     * @param isInVain whether it has found no document, and made none
     * @param followsExpiry whether the document had ever expired, according to its coordinator
     */
    public record Change(
            Request request,
            Stamp stamp,
            long wallMillis,
            Set<Change> seen,
            List<Step> steps,
            long deadline,
            boolean isInVain,
            boolean followsExpiry) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Change change && stamp.equals(change.stamp);
        }

        @Override
        public int hashCode() {
            return stamp.hashCode();
        }

        @Override
        public String toString() {
            return request + " as " + stamp;
        }
    }

    sealed interface Step {}

    private record Remove(Predicate<Part> hits) implements Step {}

    private record Write(List<String> path, String kind, Object value) implements Step {}

    private record Part(Stamp stamp, String request, int index, List<String> path, String kind, Object value) {}

    private record State(List<Part> parts, long deadline, long clearedMillis) {
        List<Part> at(long wallMillis) {
            return deadline <= wallMillis ? List.of() : parts;
        }

        boolean hasExpired(long wallMillis) {
            return clearedMillis > 0 || (deadline <= wallMillis && !parts.isEmpty());
        }
    }

    private final @Nullable Rule broken;

    public ReferenceDocument() {
        this(null);
    }

    ReferenceDocument(@Nullable Rule broken) {
        this.broken = broken;
    }

    /** The answer to a read. The deadline is {@link #NEVER} if the document is absent. */
    public record Reading(Object json, long deadline) {}

    public Reading read(Collection<Change> changes, long wallMillis) {
        State state = stateOf(changes);
        Object json = shown(state.at(wallMillis), List.of());
        return new Reading(json, json == ABSENT ? NEVER : state.deadline);
    }

    /**
     * Whether a replica may show this because it could not put an expiry in order with forgotten changes. Unless the
     * document has really expired, here or on one side, it must have the exact JSON. It may then last longer, as some
     * change has asked, and ignore a renewal that has found nothing.
     */
    public boolean allowsForLateExpiry(Reading shown, Collection<Change> changes, long wallMillis) {
        State exact = stateOf(changes);
        if (exact.hasExpired(wallMillis)
                || changes.stream().anyMatch(one -> one.followsExpiry || hasRunOut(one, changes, wallMillis))) {
            return true;
        }
        State effective = stateOf(changes.stream().filter(one -> !one.isInVain).toList());
        return shown.json.equals(shown(exact.parts, List.of()))
                && shown.deadline >= Math.min(exact.deadline, effective.deadline)
                && changes.stream().anyMatch(one -> one.request.askedMillis == shown.deadline);
    }

    /** Whether the expiry that a change has named has passed, and no change that has seen it has named a later one. */
    private static boolean hasRunOut(Change change, Collection<Change> changes, long wallMillis) {
        return !change.isInVain
                && change.deadline <= wallMillis
                && changes.stream().noneMatch(later -> later.seen.contains(change) && later.deadline > change.deadline);
    }

    /** Returns the same for the values that the product shows. */
    public static Reading readingOf(List<Version> values) {
        return values.isEmpty()
                ? new Reading(ABSENT, NEVER)
                : new Reading(
                        parse(values.getFirst().content().value().text()),
                        Lifetime.from(values.getFirst().content().expiresMillis()));
    }

    /**
     * Works out a change as its coordinator does.
     *
     * @param read what the client of a PUT or DELETE has read. A PATCH has seen all that is {@code held}
     * @param held the changes that the coordinator has
     */
    public Change change(
            Request request, Stamp stamp, long wallMillis, Collection<Change> read, Collection<Change> held) {
        Set<Change> seen = new HashSet<>(request.method.equals("PATCH") ? held : read);
        (request.method.equals("PATCH") ? List.<Change>of() : read).forEach(change -> seen.addAll(change.seen));
        State now = stateOf(held);
        List<Step> steps = new ArrayList<>();
        switch (request.method) {
            case "DELETE" -> steps.add(removeAll(List.of()));
            case "PATCH" ->
                patch(now.at(wallMillis), request.body.isEmpty() ? Map.of() : map(parse(request.body)), steps);
            default -> {
                // If what the client has read has expired, the difference would be a fragment of its document.
                State before = stateOf(seen);
                boolean isGone = request.hasReadNothing
                        || now.at(wallMillis).size() < now.parts.size()
                        || (!seen.isEmpty() && before.clearedMillis < now.clearedMillis)
                        || broken == Rule.PUT_IS_A_DIFFERENCE;
                steps.addAll(isGone ? List.of(removeAll(List.of())) : List.of());
                difference(isGone ? List.of() : before.parts, parse(request.body), List.of(), steps);
            }
        }
        long deadline = now.at(wallMillis).isEmpty() ? request.askedMillis : deadlineAfter(request, now.deadline);
        boolean isInVain = now.at(wallMillis).isEmpty() && steps.stream().noneMatch(Write.class::isInstance);
        return new Change(request, stamp, wallMillis, seen, steps, deadline, isInVain, now.hasExpired(wallMillis));
    }

    private static long deadlineAfter(Request request, long deadline) {
        return switch (request.rule) {
            case KEEP -> deadline;
            case LIMIT -> Math.min(deadline, request.askedMillis);
            case EXTEND -> Math.max(deadline, request.askedMillis);
            case SET, FORCE -> request.askedMillis;
        };
    }

    private State stateOf(Collection<Change> changes) {
        List<Part> parts = List.of();
        long deadline = NEVER;
        long clearedMillis = 0;
        Set<Change> forcings = new HashSet<>();
        Map<String, Change> acting = new HashMap<>();
        for (Change change :
                changes.stream().sorted(Comparator.comparing(Change::stamp)).toList()) {
            boolean isRepeated = acting.putIfAbsent(change.request.key, change) != null;
            // Several nodes have forced the expiry at once. Seeing one of these changes is seeing all.
            if (deadline == Expiry.FORCED_MILLIS && change.request.rule == ExpiryRule.FORCE) {
                forcings.add(change);
                continue;
            }
            if (isRepeated && broken != Rule.ONLY_EARLIEST_ATTEMPT_ACTS) {
                continue;
            }
            // An expiry that the scan of a table has forced loses against a concurrent change of that item.
            if (deadline == Expiry.FORCED_MILLIS
                    && !change.seen.isEmpty()
                    && Collections.disjoint(change.seen, forcings)) {
                deadline = NEVER;
            }
            if (change.request.rule == ExpiryRule.FORCE) {
                if (changes.stream()
                        .anyMatch(one -> one.stamp.compareTo(change.stamp) < 0 && !change.seen.contains(one))) {
                    continue;
                }
                forcings = new HashSet<>(Set.of(change));
            }
            if (deadline <= change.wallMillis && !parts.isEmpty() && broken != Rule.EXPIRED_DOCUMENT_IS_EMPTIED) {
                parts = List.of();
                clearedMillis = change.wallMillis;
            }
            deadline = parts.isEmpty() ? change.deadline : deadlineAfter(change.request, deadline);
            Set<String> seen = new HashSet<>();
            for (Change one : change.seen) {
                if (broken != Rule.SEEING_ONE_ATTEMPT_IS_SEEING_ALL || acting.containsValue(one)) {
                    seen.add(one.request.key);
                }
            }
            parts = applied(
                    parts,
                    change.stamp,
                    change.request.key,
                    change.steps,
                    part -> seen.contains(part.request) || broken == Rule.ONLY_SEEN_IS_REMOVED);
        }
        return new State(parts, deadline, clearedMillis);
    }

    /** A change removes what it has seen, and then writes. */
    private static List<Part> applied(
            List<Part> before, Stamp stamp, String request, List<Step> steps, Predicate<Part> isSeen) {
        List<Part> parts = new ArrayList<>(before);
        for (Step step : steps) {
            if (step instanceof Remove remove) {
                parts.removeIf(remove.hits.and(isSeen));
            }
        }
        Map<List<Object>, Integer> counts = new HashMap<>();
        for (Step step : steps) {
            if (step instanceof Write(List<String> path, String kind, Object value)) {
                parts.add(new Part(
                        stamp, request, counts.merge(List.of(path, kind), 1, Integer::sum), path, kind, value));
            }
        }
        return parts;
    }

    private void patch(List<Part> held, Map<String, Object> operations, List<Step> steps) {
        Map<String, Object> discards = map(operations.getOrDefault("discard", Map.of()));
        list(operations.getOrDefault("remove", List.of())).forEach(pointer -> steps.add(removeAll(path(pointer))));
        operations.forEach((name, fields) -> (name.equals("remove") ? Map.<String, Object>of() : map(fields))
                .forEach((pointer, json) -> {
                    List<String> path = path(pointer);
                    switch (name) {
                        case "set" -> set(path, json, steps);
                        case "increment" -> enter(path, null, steps).add(new Write(path, "increment", json));
                        case "append" ->
                            list(json)
                                    .forEach(each -> enter(path, "list", steps).add(new Write(path, "appended", each)));
                        case "add" -> {
                            enter(path, "list", steps);
                            // An element that was appended is there already.
                            List<Object> present = new ArrayList<>(values(of(at(held, path), "appended")));
                            present.removeAll(list(discards.getOrDefault(pointer, List.of())));
                            list(json).stream()
                                    .distinct()
                                    .filter(each -> !present.contains(each))
                                    .forEach(each -> add(path, each, steps));
                        }
                        default -> {
                            list(json).forEach(each -> steps.add(discard(path, each)));
                            if (!at(held, path).isEmpty() && !isEditedByElement(at(held, path))) {
                                steps.add(new Write(path, "list", ""));
                            }
                        }
                    }
                }));
    }

    /** A change keeps the objects around its field in existence, and the array to which it adds. */
    private List<Step> enter(List<String> path, @Nullable String mark, List<Step> steps) {
        for (int n = 0; n < path.size() + (mark == null ? 0 : 1) && broken != Rule.CONTAINERS_ARE_MARKED; n++) {
            List<String> at = path.subList(0, n);
            String kind = n < path.size() ? "object" : mark;
            steps.add(new Remove(part -> part.path.equals(at) && part.kind.equals(kind)));
            steps.add(new Write(at, kind, ""));
        }
        return steps;
    }

    private void set(List<String> path, Object json, List<Step> steps) {
        enter(path, null, steps).add(removeAll(path));
        write(path, json, steps);
    }

    private void write(List<String> path, Object json, List<Step> steps) {
        if (json instanceof Map) {
            steps.add(new Write(path, "object", ""));
            map(json).forEach((name, field) -> write(child(path, name), field, steps));
        } else if (json instanceof List<?> array) {
            boolean isSet = Set.copyOf(array).size() == array.size()
                    && array.stream()
                            .allMatch(each -> each instanceof String
                                    || (each instanceof Map && broken != Rule.DISTINCT_OBJECTS_ARE_A_SET));
            steps.add(new Write(path, isSet ? "set" : "array", ""));
            array.forEach(each -> steps.add(new Write(path, isSet ? "member" : "item", each)));
        } else {
            steps.add(new Write(path, "value", json));
        }
    }

    private static void add(List<String> path, Object element, List<Step> steps) {
        steps.add(
                new Remove(part -> part.path.equals(path) && part.kind.equals("member") && part.value.equals(element)));
        steps.add(new Write(path, "member", element));
    }

    private static Remove discard(List<String> path, Object element) {
        return new Remove(part -> part.path.equals(path) && ELEMENTS.contains(part.kind) && part.value.equals(element));
    }

    private static Remove removeAll(List<String> path) {
        return new Remove(part -> isWithin(part, path));
    }

    /** Adds the PATCH that a PUT stands for. */
    private void difference(List<Part> read, Object sent, List<String> path, List<Step> steps) {
        Object old = shown(read, path);
        if (old.equals(sent)) {
            return;
        }
        if (sent == ABSENT) {
            steps.add(removeAll(path));
        } else if (sent instanceof Map<?, ?> fields && (old instanceof Map || (old == ABSENT && !fields.isEmpty()))) {
            Set<String> names = new TreeSet<>(map(sent).keySet());
            names.addAll(old == ABSENT ? Set.of() : map(old).keySet());
            names.forEach(name -> difference(read, map(sent).getOrDefault(name, ABSENT), child(path, name), steps));
            enter(fields.isEmpty() ? path : List.of(), fields.isEmpty() ? "object" : null, steps);
        } else if (old instanceof List
                && sent instanceof List
                && isEditedByElement(at(read, path))
                && broken != Rule.ARRAYS_ARE_COMPARED_BY_ELEMENT) {
            steps.addAll(edits(at(read, path), list(sent), path));
        } else {
            set(path, sent, steps);
        }
    }

    /** A set or list is compared element by element. Unchanged parts are not written again. */
    private List<Step> edits(List<Part> here, List<Object> sent, List<String> path) {
        List<Step> steps = new ArrayList<>();
        List<Object> missing = new ArrayList<>(sent);
        for (Part old : elements(here)) {
            if (!missing.remove(old.value)) {
                Remove equal = discard(path, old.value);
                steps.add(
                        !sent.contains(old.value)
                                ? equal
                                : new Remove(equal.hits.and(part -> part.request.equals(old.request)
                                        && part.kind.equals(old.kind)
                                        && part.index == old.index)));
            }
        }
        for (Object element : missing) {
            enter(path, "list", steps);
            if (!of(here, "appended").isEmpty() || Collections.frequency(sent, element) > 1) {
                steps.add(new Write(path, "appended", element));
            } else {
                add(path, element, steps);
            }
        }
        List<Part> after = at(applied(here, new Stamp(new Dot(0, 1), NEVER), "", steps, part -> true), path);
        if (!values(elements(after)).equals(sent) && broken != Rule.PUT_ORDERS_ELEMENTS) {
            enter(path, "list", steps).add(new Remove(part -> part.path.equals(path) && part.kind.equals("order")));
            steps.add(new Write(path, "order", sent));
        }
        return steps;
    }

    /**
     * The latest array, then each member of the set once, then the appended elements, unless a PUT has ordered them.
     */
    private static List<Part> elements(List<Part> here) {
        List<Part> arrays = of(here, "set").isEmpty() ? of(here, "array") : List.of();
        List<Part> found = new ArrayList<>(of(here, "item"));
        found.removeIf(item -> arrays.isEmpty() || !item.stamp.equals(arrays.getLast().stamp));
        for (Part member : of(here, "member")) {
            found.addAll(values(found).contains(member.value) ? List.of() : List.of(member));
        }
        found.addAll(of(here, "appended"));
        Set<Part> ordered = new LinkedHashSet<>();
        for (Part order : of(here, "order").reversed().stream().limit(1).toList()) {
            list(order.value)
                    .forEach(value -> found.stream()
                            .filter(part -> part.value.equals(value)
                                    && part.stamp.compareTo(order.stamp) <= 0
                                    && !ordered.contains(part))
                            .findFirst()
                            .ifPresent(ordered::add));
        }
        ordered.addAll(found);
        return List.copyOf(ordered);
    }

    /** An object wins, then a set or list, then a counter, then the latest value. */
    private static Object shown(List<Part> all, List<String> path) {
        List<Part> here = at(all, path);
        List<Part> below = all.stream()
                .filter(part -> part.path.size() > path.size() && isWithin(part, path))
                .toList();
        if (!below.isEmpty() || !of(here, "object").isEmpty()) {
            Map<String, Object> fields = new TreeMap<>();
            below.forEach(part ->
                    fields.computeIfAbsent(part.path.get(path.size()), name -> shown(below, child(path, name))));
            fields.values().removeIf(json -> json == ABSENT);
            return fields;
        }
        List<Part> latest = of(here, "value", "array");
        List<Object> increments = values(of(here, "increment"));
        if (isEditedByElement(here)
                || (!latest.isEmpty() && latest.getLast().kind.equals("array") && increments.isEmpty())) {
            return values(elements(here));
        }
        if (!increments.isEmpty()) {
            Stream<Object> base = values(latest).reversed().stream()
                    .filter(BigDecimal.class::isInstance)
                    .limit(1);
            return Stream.concat(base, increments.stream())
                    .map(BigDecimal.class::cast)
                    .reduce(BigDecimal.ZERO, BigDecimal::add)
                    .stripTrailingZeros();
        }
        return latest.isEmpty() ? ABSENT : latest.getLast().value;
    }

    private static boolean isEditedByElement(List<Part> here) {
        return !of(here, "set", "list", "member", "appended").isEmpty();
    }

    private static List<Part> at(List<Part> parts, List<String> path) {
        return parts.stream().filter(part -> part.path.equals(path)).toList();
    }

    private static List<Part> of(List<Part> parts, String... kinds) {
        return parts.stream().filter(part -> List.of(kinds).contains(part.kind)).toList();
    }

    private static List<Object> values(List<Part> parts) {
        return parts.stream().map(Part::value).toList();
    }

    private static boolean isWithin(Part part, List<String> path) {
        return part.path.size() >= path.size()
                && part.path.subList(0, path.size()).equals(path);
    }

    private static List<String> child(List<String> path, String name) {
        return Stream.concat(path.stream(), Stream.of(name)).toList();
    }

    private static List<String> path(Object pointer) {
        return Stream.of(pointer.toString().split("/", -1)).skip(1).toList();
    }

    @SuppressWarnings("unchecked")
    static Map<String, Object> map(Object json) {
        return (Map<String, Object>) json;
    }

    /** An operation may name one element instead of an array of them. */
    @SuppressWarnings("unchecked")
    static List<Object> list(Object json) {
        return json instanceof List ? (List<Object>) json : List.of(json);
    }

    /** Returns {@link #ABSENT} for the empty text. */
    public static Object parse(String json) {
        return json.isEmpty() ? ABSENT : normal(decode(json));
    }

    static Object decode(String json) {
        return Json.decodeValue('[' + json + ']', List.class).getFirst();
    }

    private static Object normal(Object json) {
        return switch (json) {
            case Number number -> new BigDecimal(number.toString()).stripTrailingZeros();
            case List<?> array -> array.stream().map(ReferenceDocument::normal).toList();
            case Map<?, ?> fields -> {
                Map<String, Object> sorted = new TreeMap<>();
                fields.forEach((name, value) -> sorted.put((String) name, normal(value)));
                yield sorted;
            }
            default -> json;
        };
    }
}
