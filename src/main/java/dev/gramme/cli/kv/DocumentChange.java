package dev.gramme.cli.kv;

import dev.gramme.api.Json;
import dev.gramme.model.json.JsonNumber;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Builds the body of the PATCH request of {@link UpdateCommand} from its flags. For example, {@code --set /name=Ann
 * --increment /visits --if '/seats>=1'} becomes:
 *
 * <pre>
 * {"set":{"/name":"Ann"},"increment":{"/visits":1},"if":{"/seats":{"atLeast":1}}}</pre>
 *
 * <p>The JSON is assembled as text, so numbers reach the node exactly as the user wrote them.
 */
final class DocumentChange {
    /**
     * The operator of a condition. It also matches unsupported ones such as {@code !==} and {@code =~} as a whole, so
     * that they are refused instead of misread.
     */
    private static final Pattern OPERATOR =
            Pattern.compile("(?:\\s[-+*^$|&!~]++\\s*+|[!~]*+)[=<>](?:\\s*+[=<>]|[!~])*+");

    /**
     * A value in single or unbalanced quotes, or with a second condition after "and" or "or". Taken as a string, it
     * would differ from the field, and a test with {@code !=} would pass by mistake.
     */
    private static final Pattern UNCLEAR_VALUE =
            Pattern.compile("'.*'|\".*|.*(?:&&|\\|\\||\\s(?i:and|or)\\s)\\s*+/.*", Pattern.DOTALL);

    private static final Map<String, String> TESTS = Map.of(
            "=", "equals", "!=", "notEquals", "<", "lessThan", "<=", "atMost", ">", "greaterThan", ">=", "atLeast");

    /** For each operation, what it does at each path, as JSON. */
    private final Map<String, Map<String, String>> operations = new LinkedHashMap<>();

    /** @throws IllegalArgumentException if the flag has no value, or its path was there before */
    void set(String flag) {
        putOnce("set", path("set", flag), json(value(flag)));
    }

    void remove(String path) {
        putOnce("remove", path, "");
    }

    void increment(String flag) {
        boolean isOne = flag.indexOf('=') < 0;
        putOnce("increment", isOne ? flag : path("increment", flag), isOne ? "1" : json(value(flag)));
    }

    /** Adds, appends or discards an element. Several elements of one field become an array. */
    void element(String operation, String flag) {
        operations
                .computeIfAbsent(operation, name -> new LinkedHashMap<>())
                .merge(path(operation, flag), json(value(flag)), (before, next) -> before + ',' + next);
    }

    /** Adds a condition. Several tests of one field become one object. */
    void condition(String flag) {
        Matcher sign = OPERATOR.matcher(flag);
        if (!sign.find()) {
            throw new IllegalArgumentException(
                    "--if needs a path, an operator and a value, such as '/seats>=1', not '" + flag + "'");
        }
        String name = TESTS.get(sign.group().strip());
        if (name == null) {
            throw new IllegalArgumentException(
                    "--if does not support the operator '" + sign.group().strip() + "' in '" + flag
                            + "': use =, !=, <, <=, > or >=, and put a string that begins with one of these characters"
                            + " in double quotes");
        }
        String value = flag.substring(sign.end()).strip();
        if (!isJson(value) && UNCLEAR_VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("--if has an ambiguous value in '" + flag
                    + "': put strings in double quotes, and give each condition its own --if");
        }
        String test = quoted(name) + ':' + json(value);
        operations
                .computeIfAbsent("if", operation -> new LinkedHashMap<>())
                .merge(flag.substring(0, sign.start()).strip(), test, (before, next) -> before + ',' + next);
    }

    private void putOnce(String operation, String path, String value) {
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
        String path = flag.substring(0, equals).strip();
        if (path.endsWith(" +") || path.endsWith(" -")) {
            throw new IllegalArgumentException(
                    "--" + operation + " supports only the operator =, not the one in '" + flag + "'");
        }
        return path;
    }

    /** A space after the sign belongs to the value, unless there is one before the sign too. */
    private static String value(String flag) {
        int equals = flag.indexOf('=');
        String value = flag.substring(equals + 1);
        return equals > 0 && Character.isWhitespace(flag.charAt(equals - 1)) ? value.strip() : value;
    }

    /** Returns the text itself if it is JSON, else the JSON of a text. */
    private static String json(String text) {
        return isJson(text) ? text : quoted(text);
    }

    private static boolean isJson(String text) {
        if (JsonNumber.parse(text) != null) {
            return true;
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            Json.read(bytes, 0, bytes.length, Object.class);
            return true;
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    private static String quoted(String text) {
        return new String(Json.write(text), StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if there is no change */
    String toJson() {
        if (operations.keySet().stream().allMatch("if"::equals)) {
            throw new IllegalArgumentException(
                    "Give at least one of --set, --remove, --increment, --add, --append and --discard");
        }
        return operations.entrySet().stream()
                .map(operation -> quoted(operation.getKey()) + ':' + json(operation.getKey(), operation.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String json(String operation, Map<String, String> paths) {
        return switch (operation) {
            case "remove" ->
                paths.keySet().stream().map(DocumentChange::quoted).collect(Collectors.joining(",", "[", "]"));
            case "add", "append", "discard" -> object(paths, "[", "]");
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
