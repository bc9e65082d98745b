package dev.gramme.client.values;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with the copy that was read back from its stored form. It goes through the fields, because many
 * classes have no {@code equals}. Numbers count by their value, collections by their elements, and an empty one equals
 * null. Where a class declares just {@code Object}, plain JSON may stand for any object.
 */
public final class Comparison {
    private static final ObjectReader EXACT =
            new ObjectMapper().readerFor(Object.class).with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Function<Class<?>, List<Field>> fields;
    private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());
    /** If present, the only difference that counts is that one of these objects has another class in the copy. */
    private final @Nullable Predicate<Object> mustKeepClass;

    private boolean ignoresOffsets;

    private Comparison(Function<Class<?>, List<Field>> fields, @Nullable Predicate<Object> mustKeepClass) {
        this.fields = fields;
        this.mustKeepClass = mustKeepClass;
    }

    /** Describes the first difference, without quoting data: "value.due would come back as null". */
    public static Optional<String> difference(
            @Nullable Object value, @Nullable Object copy, Function<Class<?>, List<Field>> fields) {
        return Optional.ofNullable(new Comparison(fields, null).compare(value, copy))
                .map("value"::concat);
    }

    /** Like {@link #difference}, but times count by their instant. */
    static Optional<String> differenceBesidesOffsets(
            Object value, @Nullable Object copy, Function<Class<?>, List<Field>> fields) {
        Comparison comparison = new Comparison(fields, null);
        comparison.ignoresOffsets = true;
        return Optional.ofNullable(comparison.compare(value, copy)).map("value"::concat);
    }

    /** Describes the first of the selected objects that would come back as another class. */
    static Optional<String> lostClass(
            Object value, @Nullable Object copy, Function<Class<?>, List<Field>> fields, Predicate<Object> selected) {
        return Optional.ofNullable(new Comparison(fields, selected).compare(value, copy))
                .map("value"::concat);
    }

    private @Nullable String compare(@Nullable Object value, @Nullable Object copy) {
        if (value == copy) {
            return null;
        }
        if (value == null || copy == null) {
            return mustKeepClass != null || (isEmpty(value) && isEmpty(copy)) ? null : comesBackAs(copy);
        }
        if (value instanceof Number one && copy instanceof Number other) {
            return changedUnless(haveSameValue(one, other));
        }
        if (value instanceof Optional<?> one) {
            return compare(one.orElse(null), copy instanceof Optional<?> other ? other.orElse(null) : copy);
        }
        if (value instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
            return compareMaps(one, new LinkedHashMap<>(other));
        }
        if (value instanceof Collection<?> one && copy instanceof Collection<?> other) {
            return copy instanceof List ? compareInOrder(one, other) : compareInAnyOrder(one, other);
        }
        if (value instanceof Object[] one && copy instanceof Object[] other) {
            return compareInOrder(Arrays.asList(one), Arrays.asList(other));
        }
        return isTree(value) && isTree(copy) ? compareTrees(value, copy) : compareObjects(value, copy);
    }

    private @Nullable String compareObjects(Object value, Object copy) {
        if (ignoresOffsets && Times.isTime(value) && Times.isTime(copy)) {
            return changedUnless(Times.instantOf(value).equals(Times.instantOf(copy)));
        }
        if (value instanceof Date one && copy instanceof Date other) {
            return changedUnless(
                    one.getClass() == other.getClass() ? one.equals(other) : one.getTime() == other.getTime());
        }
        if (value.getClass() != copy.getClass()) {
            return isPlainJson(copy)
                            || (Fields.isOfJdk(value.getClass()) && value.equals(copy))
                            || (mustKeepClass != null && !mustKeepClass.test(value))
                    ? null
                    : comesBackAs(copy);
        }
        if (value instanceof Enum
                || value instanceof Temporal
                || value instanceof TemporalAmount
                || isPlainJson(value)) {
            return changedUnless(value.equals(copy));
        }
        if (Fields.isOfJdk(value.getClass()) || !ancestors.add(value)) {
            return null;
        }
        String difference = compareFields(value, copy);
        ancestors.remove(value);
        // A class with its own equals knows better which fields matter; a cached hash code does not.
        return difference == null || value.equals(copy) ? null : difference;
    }

    private @Nullable String compareFields(Object value, Object copy) {
        for (Field field : fields.apply(value.getClass())) {
            try {
                String difference = compare(Fields.opened(field).get(value), field.get(copy));
                if (difference != null && !(field.get(value) == null && isDefaultOfGetter(field, value, copy))) {
                    return '.' + field.getName() + difference;
                }
            } catch (IllegalAccessException ofClosedModule) {
                // Nothing is known against this field.
            }
        }
        return null;
    }

    /** A getter may return a default for a field that is null, and the copy then has that default in its field. */
    private boolean isDefaultOfGetter(Field field, Object value, Object copy) {
        String name = "get" + Character.toUpperCase(field.getName().charAt(0))
                + field.getName().substring(1);
        try {
            return compare(Fields.opened(value.getClass().getMethod(name)).invoke(value), field.get(copy)) == null;
        } catch (ReflectiveOperationException noGetter) {
            return false;
        }
    }

    private @Nullable String compareMaps(Map<?, ?> map, Map<?, ?> copy) {
        if (!new HashSet<Object>(map.keySet()).containsAll(copy.keySet())) {
            String ofKeys = compareInAnyOrder(map.keySet(), copy.keySet());
            return ofKeys != null ? ".keySet()" + ofKeys : compareInAnyOrder(map.values(), copy.values());
        }
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            String difference = compare(entry.getValue(), copy.get(entry.getKey()));
            if (difference != null) {
                return "[" + entry.getKey() + "]" + difference;
            }
        }
        return null;
    }

    private @Nullable String compareInOrder(Collection<?> elements, Collection<?> copies) {
        if (elements.size() != copies.size()) {
            return mustKeepClass != null
                    ? null
                    : " would come back with " + copies.size() + " of " + elements.size() + " elements";
        }
        Iterator<?> copy = copies.iterator();
        int index = 0;
        for (Object element : elements) {
            String difference = compare(element, copy.next());
            if (difference != null) {
                return "[" + index + "]" + difference;
            }
            index++;
        }
        return null;
    }

    private @Nullable String compareInAnyOrder(Collection<?> elements, Collection<?> copies) {
        String inOrder = compareInOrder(elements, copies);
        if (inOrder == null || elements.size() != copies.size()) {
            return inOrder;
        }
        if (new HashSet<Object>(elements).equals(new HashSet<Object>(copies))) {
            return null;
        }
        List<?> unmatched = new ArrayList<>(copies);
        for (Object element : elements) {
            OptionalInt match = IntStream.range(0, unmatched.size())
                    .filter(i -> compare(element, unmatched.get(i)) == null)
                    .findFirst();
            if (match.isEmpty()) {
                return "[]" + compare(element, unmatched.get(0));
            }
            unmatched.remove(match.getAsInt());
        }
        return null;
    }

    /** Equal numbers may be nodes of different classes. */
    private @Nullable String compareTrees(Object tree, Object copy) {
        try {
            return tree.equals(copy)
                    ? null
                    : compare(EXACT.readValue(tree.toString()), EXACT.readValue(copy.toString()));
        } catch (IOException | RuntimeException holdsObjectsThatNeedTheirMapper) {
            return null;
        }
    }

    private static boolean haveSameValue(Number one, Number other) {
        try {
            return one.equals(other) || new BigDecimal(one.toString()).compareTo(new BigDecimal(other.toString())) == 0;
        } catch (NumberFormatException notDecimal) {
            return one.toString().equals(other.toString());
        }
    }

    private static boolean isTree(Object value) {
        return value.getClass().getPackageName().endsWith(".jackson.databind.node");
    }

    private static boolean isPlainJson(Object value) {
        return value instanceof String
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Map
                || value instanceof List;
    }

    private static boolean isEmpty(@Nullable Object value) {
        return value == null
                || List.of("", Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty())
                        .contains(value)
                || (value instanceof Collection<?> elements && elements.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty())
                || (value.getClass().isArray() && Array.getLength(value) == 0)
                || (isTree(value) && value.toString().equals("null"));
    }

    private static String comesBackAs(@Nullable Object copy) {
        return " would come back as "
                + (copy == null ? "null" : "a " + copy.getClass().getName());
    }

    private @Nullable String changedUnless(boolean isSame) {
        return isSame || mustKeepClass != null ? null : " would come back changed";
    }
}
