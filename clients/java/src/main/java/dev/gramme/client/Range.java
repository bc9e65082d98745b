package dev.gramme.client;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Selects keys, records or index entries, as in {@code Range.all().from("2026-01").reversed()}. Immutable. */
public final class Range {
    private final Map<String, String> parameters = new TreeMap<>();

    private Range() {}

    public static Range all() {
        return new Range();
    }

    public Range prefix(String prefix) {
        return with("prefix", prefix);
    }

    /** Sets the lower bound, which is inclusive. */
    public Range from(String first) {
        return with("from", first);
    }

    /** Sets the upper bound, which is exclusive. Only for records and indexes. */
    public Range to(String end) {
        return with("to", end);
    }

    /** Asks for descending order. Only for records and indexes. */
    public Range reversed() {
        return with("reverse", "true");
    }

    /** Sets how many values one request fetches: 1,000 by default and at most. */
    public Range pageSize(int values) {
        return with("limit", Integer.toString(values));
    }

    Range with(String name, String value) {
        Range range = new Range();
        range.parameters.putAll(parameters);
        range.parameters.put(name, Bucket.encode(value));
        return range;
    }

    String query() {
        return parameters.entrySet().stream().map(Object::toString).collect(Collectors.joining("&"));
    }
}
