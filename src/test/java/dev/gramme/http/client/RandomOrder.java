package dev.gramme.http.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The JSON of an order, with single quotes. It has unknown fields at every level, elements that differ only in those,
 * and scalars that Java would write differently. Exactly one known number is {@link #MARK}.
 */
final class RandomOrder {
    static final int MARK = 777_777;

    private static final List<String> SCALARS = List.of(
            "1.123456789012345678",
            "12345678.90",
            "1e400",
            "-0",
            "-0.0",
            "1E2",
            "1",
            "1.0",
            "123456789012345678901234567890",
            "null",
            "true",
            "''",
            "'\\u00e9\\/'",
            "'é😀'",
            "'\\ud800'",
            "'2026-02-02T10:00+01:00'");

    private final Random random;

    RandomOrder(long seed) {
        random = new Random(seed);
    }

    String json() {
        String order = object(
                2,
                "'total':#",
                "'lines':[" + several(i -> line()) + ']',
                "'extras':[" + several(i -> line()) + ']',
                "'byName':{" + several(i -> "'a/~" + i + "':" + line()) + '}');
        String[] parts = order.split("#");
        int marked = random.nextInt(1, parts.length);
        StringBuilder json = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            json.append(i == marked ? MARK : random.nextInt(2)).append(parts[i]);
        }
        return json.toString();
    }

    private String line() {
        return random.nextInt(8) == 0
                ? object(1, "'count':#")
                : object(1, "'sku':'s" + random.nextInt(4) + "'", "'count':#");
    }

    private String object(int depth, String... known) {
        List<String> fields = new ArrayList<>(List.of(known));
        IntStream.range(0, random.nextInt(3)).forEach(i -> fields.add("'x" + i + "':" + any(depth)));
        Collections.shuffle(fields, random);
        return '{' + String.join(",", fields) + '}';
    }

    private String any(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(4)) {
            case 1 -> object(depth - 1);
            case 2 -> '[' + several(i -> any(depth - 1)) + ']';
            default -> SCALARS.get(random.nextInt(SCALARS.size()));
        };
    }

    private String several(IntFunction<String> element) {
        return IntStream.range(0, random.nextInt(6)).mapToObj(element).collect(Collectors.joining(","));
    }
}
