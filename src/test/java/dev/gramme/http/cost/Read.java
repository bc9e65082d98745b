package dev.gramme.http.cost;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A row of the table: a request whose answer has the same size at every scale.
 *
 * @param items how many keys or values the answer holds
 * @param lookups how many gets, pages or consensus rounds it may take
 * @param asksEveryNode whether it may also ask each node once, and look into each partition
 * @param request returns the array of those items, or the only one
 */
record Read(String name, int items, int lookups, boolean asksEveryNode, Function<MeteredCluster, JsonNode> request) {
    /** The limit of all pages. */
    static final int PAGE = 10;

    static final String PADDING = "x".repeat(200);

    Read(String name, int items, int lookups, Function<MeteredCluster, JsonNode> request) {
        this(name, items, lookups, false, request);
    }

    Read ofEveryNode() {
        return new Read(name, items, lookups, true, request);
    }

    boolean isAnsweredBy(JsonNode answer) {
        return !answer.isMissingNode() && items == (answer.isArray() ? answer.size() : 1);
    }

    /** Returns a JSON array of the template, with each number in place of {@code #}. */
    static String each(int from, int to, String template) {
        return IntStream.range(from, to)
                .mapToObj(i -> template.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(",", "[", "]"));
    }

    @Override
    public String toString() {
        return name;
    }
}
