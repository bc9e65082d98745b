package dev.gramme.client.cache;

import dev.gramme.client.values.Fields;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the arguments of one call without the fields that {@code equals} ignores, such as a cached hash. A field is
 * dropped only if every enclosing object still equals its copy, because one of them may compare that field itself.
 */
final class KeyReducer {
    /** As they were when each copy was made. Comparing it may have filled its caches since. */
    private final Map<Object, List<?>> partsOfCopies = new IdentityHashMap<>();

    private int visited;

    /** Returns the value itself if it has nothing to drop. */
    @Nullable
    Object reduce(@Nullable Object value, int depth) throws IllegalAccessException {
        KeyWriter.checkSize(depth, ++visited);
        if (value == null || value instanceof Enum) {
            return value;
        }
        if (value instanceof Object[] array) {
            return rebuild(value, Arrays.stream(array), depth, parts -> parts.toArray(array.clone()));
        }
        if (value instanceof Optional<?> optional) {
            return rebuild(value, optional.stream(), depth, Container.OPTIONAL::build);
        }
        if (value instanceof Map.Entry && Fields.isOfJdk(value.getClass())) {
            return rebuild(value, Container.ENTRY.parts(value), depth, Container.MUTABLE_ENTRY::build);
        }
        if (equalsItsContents(value)) {
            Container kind =
                    value instanceof Map ? Container.MAP : value instanceof Set ? Container.SET : Container.LIST;
            Object copy = rebuild(value, kind.parts(value), depth, kind::build);
            return copy.equals(value) ? copy : value;
        }
        return value.getClass().isArray() || Fields.isOfJdk(value.getClass()) || Scalars.of(value) != null
                ? value
                : reduceObject(value, depth);
    }

    /** Returns the values of the fields of a reduced object. */
    List<?> parts(Object reduced) throws IllegalAccessException {
        List<?> parts = partsOfCopies.get(reduced);
        return parts != null ? parts : Shape.of(reduced.getClass()).parts(reduced);
    }

    static boolean equalsItsContents(Object value) {
        return (value instanceof List<?> list && value.equals(new ArrayList<>(list)))
                || (value instanceof Set<?> set && value.equals(new HashSet<>(set)))
                || (value instanceof Map<?, ?> map && value.equals(new HashMap<>(map)));
    }

    private Object rebuild(Object value, Stream<?> elements, int depth, Function<List<?>, Object> build)
            throws IllegalAccessException {
        List<@Nullable Object> parts = new ArrayList<>();
        boolean hasChanged = false;
        for (Object element : elements.toList()) {
            Object reduced = reduce(element, depth + 1);
            hasChanged |= reduced != element;
            parts.add(reduced);
        }
        try {
            return hasChanged ? build.apply(parts) : value;
        } catch (RuntimeException needsTheOriginals) {
            return value;
        }
    }

    private Object reduceObject(Object value, int depth) throws IllegalAccessException {
        Shape shape = Shape.of(value.getClass());
        if (!shape.hasEquals()) {
            return value;
        }
        List<Field> fields = Fields.of(value.getClass());
        List<?> original = shape.parts(value);
        Object reduced = value;
        for (int i = 0; i < fields.size(); i++) {
            Object part = original.get(i);
            Object zero = Shape.zero(fields.get(i));
            Object copy = Objects.equals(zero, part) ? reduced : equalCopy(value, reduced, i, zero);
            if (copy == null) {
                Object smaller = reduce(part, depth + 1);
                copy = smaller == part ? null : equalCopy(value, reduced, i, smaller);
            }
            reduced = copy == null ? reduced : copy;
        }
        return reduced;
    }

    /** Returns a copy of {@code reduced} with one other part, or null if that would not equal the value. */
    private @Nullable Object equalCopy(Object value, Object reduced, int index, @Nullable Object part) {
        Shape shape = Shape.of(value.getClass());
        try {
            List<@Nullable Object> parts = new ArrayList<>(parts(reduced));
            parts.set(index, part);
            Object copy = shape.copy(parts);
            // A constructor or a lazy getter may have replaced null with something else, such as the current tenant.
            if (value.equals(copy) && copy.equals(value) && shape.parts(copy).equals(parts)) {
                partsOfCopies.put(copy, parts);
                return copy;
            }
            return null;
        } catch (ReflectiveOperationException | RuntimeException | AssertionError | LinkageError needsThePart) {
            return null;
        }
    }
}
