package dev.gramme.model.bucket;

import dev.gramme.model.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The values that a {@link BucketProperty} can have, and their JSON as plain maps, lists, strings, numbers and
 * booleans. An invalid value causes an {@link IllegalArgumentException} with a message for the client. Rules that
 * involve N or several properties are checked by the catalogue.
 */
public sealed interface PropertyType<T> {
    Map<String, Object> toJson(String name, T value);

    T fromJson(String name, Map<String, ?> fields);

    /** Breaks the tie between values with the same time. Every release must do so in the same way. */
    int compare(T one, T other);

    default void validate(String name, T value) {}

    private static IllegalArgumentException invalid(String name, String expected, Object value) {
        return new IllegalArgumentException(name + " must be " + expected + ", not " + value);
    }

    /** A type whose JSON is a single string, number or boolean. */
    sealed interface Scalar<T> extends PropertyType<T> {
        Object json(T value);

        T parse(String name, String text);

        @Override
        default Map<String, Object> toJson(String name, T value) {
            return Map.of(name, json(value));
        }

        @Override
        default T fromJson(String name, Map<String, ?> fields) {
            return parse(name, String.valueOf(fields.get(name)));
        }
    }

    /**
     * A whole number from {@code min} to {@code max}.
     *
     * @param expected describes the valid numbers in error messages
     */
    record Range(int min, int max, String expected) implements Scalar<Integer> {
        static final Range QUORUM = new Range(0, Ring.MAX_REPLICAS, "a number from 1 to N, or 0 for the default");

        @Override
        public Object json(Integer value) {
            return value;
        }

        @Override
        public Integer parse(String name, String text) {
            try {
                Integer value = Integer.valueOf(text);
                validate(name, value);
                return value;
            } catch (NumberFormatException notANumber) {
                throw invalid(name, expected, text);
            }
        }

        @Override
        public void validate(String name, Integer value) {
            if (value < min || value > max) {
                throw invalid(name, expected, value);
            }
        }

        @Override
        public int compare(Integer one, Integer other) {
            return one.compareTo(other);
        }
    }

    /** One of a few values, each of which has a {@code label} in JSON. */
    record Choice<T>(List<T> values, Function<T, Object> label) implements Scalar<T> {
        public static Choice<Boolean> either(Object ifFalse, Object ifTrue) {
            return new Choice<>(List.of(false, true), value -> value ? ifTrue : ifFalse);
        }

        @Override
        public Object json(T value) {
            return label.apply(value);
        }

        @Override
        public T parse(String name, String text) {
            for (T value : values) {
                if (json(value).toString().equals(text)) {
                    return value;
                }
            }
            List<String> labels =
                    values.stream().map(label).map(Object::toString).toList();
            throw invalid(
                    name, String.join(", ", labels.subList(0, labels.size() - 1)) + " or " + labels.getLast(), text);
        }

        @Override
        public int compare(T one, T other) {
            return Integer.compare(values.indexOf(one), values.indexOf(other));
        }
    }

    /** An object that has the fields of each index under its name. */
    record IndexFields() implements PropertyType<Indexes> {
        @Override
        public Map<String, Object> toJson(String name, Indexes value) {
            Map<String, List<String>> byName = new TreeMap<>();
            value.all().forEach(index -> byName.put(index.name(), index.fields()));
            return Map.of(name, byName);
        }

        @Override
        public Indexes fromJson(String name, Map<String, ?> fields) {
            if (!(fields.get(name) instanceof Map<?, ?> byName)) {
                throw invalid(name, "an object", String.valueOf(fields.get(name)));
            }
            List<Index> indexes = new ArrayList<>();
            byName.forEach((index, value) -> {
                if (!(value instanceof List<?> pointers) || !pointers.stream().allMatch(String.class::isInstance)) {
                    throw new IllegalArgumentException("the index " + index
                            + " must name its fields. To drop it, send indexes with all others, and without this one");
                }
                indexes.add(Index.of(
                        index.toString(),
                        pointers.stream().map(String.class::cast).toList()));
            });
            return Indexes.of(indexes);
        }

        @Override
        public int compare(Indexes one, Indexes other) {
            return definitions(one).compareTo(definitions(other));
        }

        private static String definitions(Indexes indexes) {
            return indexes.all().stream()
                    .map(index -> index.name() + index.fields() + index.createdTime())
                    .toList()
                    .toString();
        }
    }

    /** The kind of a change stream, with a second field for its number of shards. */
    record StreamKind() implements PropertyType<Optional<ChangeStream>> {
        @Override
        public Map<String, Object> toJson(String name, Optional<ChangeStream> value) {
            Map<String, Object> fields = new TreeMap<>();
            fields.put(name, value.map(ChangeStream::kind).orElse("none"));
            value.ifPresent(stream -> fields.put("shards", stream.shards()));
            return fields;
        }

        @Override
        public Optional<ChangeStream> fromJson(String name, Map<String, ?> fields) {
            String kind = String.valueOf(fields.get(name));
            int shards = fields.get("shards") instanceof Integer number ? number : 1;
            return switch (kind) {
                case "keys", "history" -> Optional.of(new ChangeStream(kind.equals("history"), shards, /* id= */ 0));
                case "none" -> Optional.empty();
                default -> throw invalid(name, "keys, history or none", kind);
            };
        }

        @Override
        public void validate(String name, Optional<ChangeStream> value) {
            int shards = value.map(ChangeStream::shards).orElse(1);
            if (shards < 1 || shards > ChangeStream.MAX_SHARDS) {
                throw invalid("shards", "1 to " + ChangeStream.MAX_SHARDS, shards);
            }
        }

        @Override
        public int compare(Optional<ChangeStream> one, Optional<ChangeStream> other) {
            return String.valueOf(one.orElse(null)).compareTo(String.valueOf(other.orElse(null)));
        }
    }
}
