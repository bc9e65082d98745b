package dev.gramme.client.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Matches the elements of two versions of a JSON array, so that a {@link Rewrite} can keep each element's unknown
 * fields when the application reorders, filters or edits the array. JSON elements have no identity, so this is
 * heuristic. Rules are applied from the most to the least certain, each to the elements that are still unpaired.
 *
 * <p>{@code before} is always the array as the application's class wrote it before the update. {@code sought} is the
 * stored array in {@link #ofReading}, and the updated one in {@link #ofChange}.
 */
final class ElementPairs {
    static final int NONE = -1;

    private static final List<String> IDS = List.of("id", "_id");

    private final List<JsonText> sought;
    private final List<JsonText> before;
    /** For each element of {@link #sought} the index of its counterpart in {@link #before}, or {@link #NONE}. */
    private final int[] pairs;

    private final BitSet taken = new BitSet();

    private ElementPairs(JsonText sought, JsonText before) {
        this.sought = sought.elements();
        this.before = before.elements();
        this.pairs = new int[this.sought.size()];
        Arrays.fill(pairs, NONE);
    }

    /** Returns for each stored element the index at which the class has it. The class may sort, filter or be a set. */
    static int[] ofReading(JsonText stored, JsonText before, Mapping mapping) {
        ElementPairs found = new ElementPairs(stored, before);
        boolean isSet = before.source() instanceof Set;
        if (!isSet && found.isInSameOrder()) {
            return IntStream.range(0, found.pairs.length).toArray();
        }
        found.pairBy(element -> element, new HashMap<>());
        if (before.source() instanceof Collection<?> read) {
            read.stream()
                    .filter(Objects::nonNull)
                    .map(Object::getClass)
                    .distinct()
                    .forEach(type -> found.pairByRoundTrip(mapping, type, isSet));
        }
        found.pairBy(ElementPairs::roughly, new HashMap<>());
        found.pairByKeyField();
        found.pairByResemblance(isSet);
        return found.pairs;
    }

    /** Returns for each element of the function's result the index of the element that it was made from. */
    static int[] ofChange(JsonText before, JsonText after) {
        ElementPairs found = new ElementPairs(after, before);
        found.pairBy(JsonText::source, new IdentityHashMap<>());
        found.pairEqualInPlace();
        found.pairBy(element -> element, new HashMap<>());
        found.pairByKeyField();
        found.pairEdited(before.source() instanceof Set);
        return found.pairs;
    }

    private void pair(int index, int counterpart) {
        pairs[index] = counterpart;
        taken.set(counterpart);
    }

    private int[] unpaired() {
        return IntStream.range(0, pairs.length).filter(i -> pairs[i] == NONE).toArray();
    }

    private IntStream untaken() {
        return IntStream.range(0, before.size()).filter(i -> !taken.get(i));
    }

    /** A class may convert values, so only a value that turns up at another index shows a different order. */
    private boolean isInSameOrder() {
        if (sought.size() != before.size()) {
            return false;
        }
        List<Set<String>> read = before.stream().map(ElementPairs::scalars).toList();
        Set<String> anywhere = read.stream().flatMap(Set::stream).collect(Collectors.toSet());
        return IntStream.range(0, pairs.length)
                .allMatch(i -> scalars(sought.get(i)).stream()
                        .filter(anywhere::contains)
                        .allMatch(read.get(i)::contains));
    }

    /** Returns the scalars in a value, each with the names that lead to it. */
    private static Set<String> scalars(JsonText json) {
        Set<String> all = new HashSet<>();
        addScalars("", json, all);
        return all;
    }

    private static void addScalars(String path, JsonText json, Set<String> all) {
        if (json.isScalar()) {
            all.add(path + '=' + roughly(json));
        }
        json.fields().forEach((name, value) -> addScalars(path + '/' + name, value, all));
        json.elements().forEach(element -> addScalars(path, element, all));
    }

    /** Returns a key that is the same for a fraction and the double that it is read as. */
    private static Object roughly(JsonText json) {
        if (json.isNumber()) {
            double number = Double.parseDouble(json.scalar()) + 0.0; // An integer has no negative zero.
            boolean isLongInteger = Math.abs(number) >= 0x1p53 && json.scalar().matches("-?\\d+");
            return isLongInteger ? json.scalar() : number;
        }
        return json.isScalar() ? json.scalar() : json;
    }

    private interface Trait {
        @Nullable
        Object of(JsonText element);
    }

    /** Pairs elements with the same trait, in their order. The empty map {@code waiting} decides what is the same. */
    private void pairBy(Trait trait, Map<Object, Queue<Integer>> waiting) {
        untaken().forEach(i -> {
            Object key = trait.of(before.get(i));
            if (key != null) {
                waiting.computeIfAbsent(key, first -> new ArrayDeque<>(1)).add(i);
            }
        });
        for (int i : unpaired()) {
            Queue<Integer> same = waiting.get(trait.of(sought.get(i)));
            if (same != null && !same.isEmpty()) {
                pair(i, same.remove());
            }
        }
    }

    /** This is exact, unless an element's form depends on its surroundings, such as an annotation of the collection. */
    private void pairByRoundTrip(Mapping mapping, Class<?> type, boolean isSet) {
        Map<JsonText, List<Integer>> places =
                IntStream.range(0, before.size()).boxed().collect(Collectors.groupingBy(before::get));
        for (int i : unpaired()) {
            List<Integer> equal =
                    mapping.roundTrip(sought.get(i), type).map(places::get).orElse(List.of());
            equal.stream()
                    .filter(other -> isSet || !taken.get(other))
                    .min(Comparator.comparing(taken::get))
                    .ifPresent(other -> pair(i, other));
        }
    }

    private void pairEqualInPlace() {
        for (int i : unpaired()) {
            if (sought.size() == before.size() && !taken.get(i) && sought.get(i).equals(before.get(i))) {
                pair(i, i);
            }
        }
    }

    /** The key is the first field that tells all elements apart. Ids come before other strings. */
    private void pairByKeyField() {
        if (before.isEmpty() || unpaired().length == 0) {
            return;
        }
        Map<String, JsonText> first = before.get(0).fields();
        Stream<String> ids = first.keySet().stream().filter(name -> name.endsWith("Id") || name.endsWith("_id"));
        Stream<String> strings = first.entrySet().stream()
                .filter(field -> field.getValue().isString())
                .map(Map.Entry::getKey);
        Stream.concat(IDS.stream(), Stream.concat(ids, strings))
                .filter(name -> isUnique(name, before) && isUnique(name, sought))
                .findFirst()
                .ifPresent(name -> pairBy(element -> element.fields().get(name), new HashMap<>()));
    }

    private static boolean isUnique(String field, List<JsonText> elements) {
        return elements.stream()
                        .map(each -> each.fields().get(field))
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                == elements.size();
    }

    /** Pairs each element with the one that shares the most scalars with it. Only a set reads two elements as one. */
    private void pairByResemblance(boolean isSet) {
        List<Set<String>> read = before.stream().map(ElementPairs::scalars).toList();
        Map<String, List<Integer>> holders = new HashMap<>();
        for (int i = 0; i < read.size(); i++) {
            for (String scalar : read.get(i)) {
                holders.computeIfAbsent(scalar, first -> new ArrayList<>()).add(i);
            }
        }
        for (int i : unpaired()) {
            Set<String> own = scalars(sought.get(i));
            // Only the holders of its rarest scalar are compared, so that large arrays stay cheap.
            List<Integer> candidates = own.stream()
                    .filter(holders::containsKey)
                    .map(holders::get)
                    .min(Comparator.comparingInt(List::size))
                    .orElse(List.of());
            candidates.stream()
                    .filter(other -> isSet || !taken.get(other))
                    .max(Comparator.<Integer>comparingLong(other -> read.get(other).stream()
                                    .filter(own::contains)
                                    .count())
                            .thenComparing(other -> !taken.get(other)))
                    .ifPresent(other -> pair(i, other));
        }
    }

    /** Pairs an element with a similar one in the same place: behind the same neighbour, or at the same index. */
    private void pairEdited(boolean isSet) {
        int previous = NONE;
        for (int i = 0; i < pairs.length; i++) {
            if (pairs[i] == NONE) {
                int index = i;
                JsonText element = sought.get(i);
                IntStream places = isSet && !element.isScalar() ? untaken() : placesBehind(previous, i);
                places.filter(other ->
                                other < before.size() && !taken.get(other) && isEditOf(before.get(other), element))
                        .boxed()
                        .min(Comparator.comparingLong(other -> changedFields(before.get(other), element)))
                        .ifPresent(other -> pair(index, other));
            }
            previous = pairs[i] == NONE ? previous : pairs[i];
        }
    }

    /** If elements were removed, the counterpart may be that much further on. */
    private IntStream placesBehind(int previous, int index) {
        int removed = before.size() - sought.size();
        if (sought.get(index).isScalar()) {
            return IntStream.empty();
        }
        return removed == 0
                ? IntStream.of(index)
                : IntStream.rangeClosed(previous + 1, previous + 1 + Math.max(0, removed))
                        .takeWhile(other -> !taken.get(other));
    }

    private static boolean isEditOf(JsonText was, JsonText is) {
        if (!was.isObject() || !is.isObject()) {
            return was.isArray() && is.isArray();
        }
        boolean hasSameId = IDS.stream()
                .allMatch(id -> Objects.equals(was.fields().get(id), is.fields().get(id)));
        return hasSameId && changedFields(was, is) <= Math.max(1, was.fields().size() / 2);
    }

    private static long changedFields(JsonText was, JsonText is) {
        return was.fields().entrySet().stream()
                .filter(field -> !field.getValue().equals(is.fields().get(field.getKey())))
                .count();
    }
}
