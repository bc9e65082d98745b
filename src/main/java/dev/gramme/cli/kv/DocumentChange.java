package dev.gramme.cli.kv;

import dev.gramme.api.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Builds the JSON that changes a document, from flags such as {@code --set /name=Ann}. */
final class DocumentChange {
    private static final Pattern CONDITION = Pattern.compile("(.*?)(!=|<=|>=|=|<|>)(.*)", Pattern.DOTALL);
    private static final Map<String, String> TESTS = Map.of(
            "=", "equals", "!=", "notEquals", "<", "lessThan", "<=", "atMost", ">", "greaterThan", ">=", "atLeast");

    /** For each operation, what it does at each path, as JSON. */
    private final Map<String, Map<String, String>> operations = new LinkedHashMap<>();

    /** @throws IllegalArgumentException if the flag has no value, or its path was there before */
    void set(String flag) {
        only("set", path("set", flag), json(value(flag)));
    }

    void remove(String path) {
        only("remove", path, "");
    }

    void increment(String flag) {
        boolean isOne = flag.indexOf('=') < 0;
        only("increment", isOne ? flag : path("increment", flag), isOne ? "1" : json(value(flag)));
    }

    /** Adds to, or discards from, a set. Several elements of one set become an array. */
    void element(String operation, String flag) {
        operations
                .computeIfAbsent(operation, name -> new LinkedHashMap<>())
                .merge(path(operation, flag), json(value(flag)), (before, next) -> before + ',' + next);
    }

    /** Adds a condition. Several tests of one field become one object. */
    void condition(String flag) {
        Matcher parts = CONDITION.matcher(flag);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "--if needs a path, a sign and a value, such as '/seats>=1', not '" + flag + "'");
        }
        String test = quoted(Objects.requireNonNull(TESTS.get(parts.group(2)))) + ':' + json(parts.group(3));
        operations
                .computeIfAbsent("if", name -> new LinkedHashMap<>())
                .merge(parts.group(1), test, (before, next) -> before + ',' + next);
    }

    private void only(String operation, String path, String value) {
        if (operations.computeIfAbsent(operation, name -> new LinkedHashMap<>()).put(path, value) != null) {
            throw new IllegalArgumentException("--" + operation + ' ' + path + " is given twice");
        }
    }

    private static String path(String operation, String flag) {
        int equals = flag.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException(
                    "--" + operation + " needs a path and a value, such as /name=Ann, not '" + flag + "'");
        }
        return flag.substring(0, equals);
    }

    private static String value(String flag) {
        return flag.substring(flag.indexOf('=') + 1);
    }

    /** Returns the text itself if it is JSON, else the JSON of a text. */
    private static String json(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            Json.read(bytes, 0, bytes.length, Object.class);
            return text;
        } catch (IOException e) {
            return quoted(text);
        }
    }

    private static String quoted(String text) {
        return new String(Json.write(text), StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if there is no change */
    String toJson() {
        if (operations.keySet().stream().allMatch("if"::equals)) {
            throw new IllegalArgumentException(
                    "Give at least one of --set, --remove, --increment, --add and --discard");
        }
        return operations.entrySet().stream()
                .map(operation -> quoted(operation.getKey()) + ':' + json(operation.getKey(), operation.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String json(String operation, Map<String, String> paths) {
        return switch (operation) {
            case "remove" ->
                paths.keySet().stream().map(DocumentChange::quoted).collect(Collectors.joining(",", "[", "]"));
            case "add", "discard" -> object(paths, "[", "]");
            case "if" -> object(paths, "{", "}");
            default -> object(paths, "", "");
        };
    }

    private static String object(Map<String, String> paths, String before, String after) {
        return paths.entrySet().stream()
                .map(path -> quoted(path.getKey()) + ':' + before + path.getValue() + after)
                .collect(Collectors.joining(",", "{", "}"));
    }
}
