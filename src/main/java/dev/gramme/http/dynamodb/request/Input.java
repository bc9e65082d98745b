package dev.gramme.http.dynamodb.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.WireItems;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads and validates the parameters of a request, or of an object within it. For example,
 * {@code input.get("Limit").number(1, 100, 100)} returns a number and notes a violation if it is out of range.
 *
 * <p>AWS reports all violated constraints in one error. So a violation does not throw: it is collected, and the
 * operation calls {@link #check} before it uses the values. Only JSON of the wrong type is refused at once.
 */
public final class Input {
    private static final int MAX_VIOLATIONS = 100;

    /** Map keys are cut to this length in a {@link #path}, because the path of every member below them repeats them. */
    private static final int MAX_KEY_CHARACTERS = 320;

    private final JsonNode json;

    /** Where this object is in the request, as error messages name it, such as {@code keySchema.1.member.}. */
    private final String path;

    private final List<String> violations;
    private final boolean isTerse;

    public Input(JsonNode request) {
        this(request, "", new ArrayList<>(), false);
    }

    private Input(JsonNode json, String path, List<String> violations, boolean isTerse) {
        if (!json.isObject() && !json.isMissingNode() && !json.isNull()) {
            throw Refusal.unexpected(json, "Structure");
        }
        this.json = json;
        this.path = path;
        this.violations = violations;
        this.isTerse = isTerse;
    }

    /**
     * Returns a view of this object whose violations have the shorter wording that AWS uses for some parameters. It
     * omits the value, and does not lower the first letter of a name.
     */
    public Input terse() {
        return new Input(json, path, violations, true);
    }

    public boolean has(String name) {
        return json.hasNonNull(name);
    }

    public Member get(String name) {
        return new Member(
                json.path(name), path + (isTerse ? name : Character.toLowerCase(name.charAt(0)) + name.substring(1)));
    }

    public String attributeName() {
        return get("AttributeName").required().length(1, 255).text();
    }

    /** @throws Refusal if a constraint of any member of the request does not hold */
    public void check() {
        if (!violations.isEmpty()) {
            String count = violations.size() + (violations.size() == 1 ? " validation error" : " validation errors");
            throw Refusal.invalid(count + " detected: " + String.join("; ", violations));
        }
    }

    /** A member of an object, or an element of a list or a map. A missing one violates only {@link #required}. */
    public final class Member {
        private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_.-]+");

        private final JsonNode value;
        private final String at;

        private Member(JsonNode value, String at) {
            this.value = value.isNull() ? MissingNode.getInstance() : value;
            this.at = at;
        }

        public boolean isGiven() {
            return !value.isMissingNode();
        }

        public JsonNode json() {
            return value;
        }

        public Member violates(String constraint) {
            if (violations.size() == MAX_VIOLATIONS) {
                return this;
            }
            String shown = isTerse ? "" : isGiven() ? "'" + shown(value) + "' " : "null ";
            violations.add("Value " + shown + "at '" + at + "' failed to satisfy constraint: " + constraint);
            return this;
        }

        /**
         * Formats a value for an error message, imitating the {@code toString} of AWS's Java objects. Nested objects
         * occur in only two constrained lists: key schemas, and the write requests of a batch.
         */
        private String shown(JsonNode part) {
            if (part.isValueNode()) {
                return part.asText();
            }
            if (part.isArray()) {
                return part.valueStream().map(this::shown).toList().toString();
            }
            if (part.equals(value)) {
                return part.propertyStream()
                        .map(entry -> entry.getKey() + '=' + shown(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            }
            return at.endsWith("keySchema")
                    ? "KeySchemaElement(attributeName="
                            + part.path("AttributeName").textValue() + ", keyType="
                            + part.path("KeyType").textValue() + ')'
                    : "WriteRequest(...)";
        }

        public Member required() {
            return isGiven() ? this : violates("Member must not be null");
        }

        /** Notes a violation if the length of a text, a list or a map is out of range. */
        public Member length(int least, int most) {
            int length = value.isTextual() ? value.textValue().length() : value.size();
            if (!value.isTextual() && !value.isContainerNode()) {
                return this;
            }
            return length < least
                    ? violates("Member must have length greater than or equal to " + least)
                    : length > most ? violates("Member must have length less than or equal to " + most) : this;
        }

        /** Notes a violation unless this is a valid name for a table or an index. */
        public Member name() {
            if (isGiven() && !text().isEmpty() && !NAME.matcher(text()).matches()) {
                violates("Member must satisfy regular expression pattern: " + NAME);
            }
            return length(3, 255);
        }

        /** Returns an empty text if the member is missing. */
        public String text() {
            if (isGiven() && !value.isTextual()) {
                throw Refusal.unexpected(value, "String");
            }
            return WireItems.checkUnicode(value.asText());
        }

        /** Returns an empty text if the member is missing. */
        public String oneOf(String... allowed) {
            if (isGiven() && !List.of(allowed).contains(text())) {
                violates("Member must satisfy enum value set: " + List.of(allowed));
            }
            return text();
        }

        public boolean flag(boolean otherwise) {
            return isGiven() ? WireItems.flag(value) : otherwise;
        }

        public long number(long least, long most, long otherwise) {
            if (isGiven() && !value.isNumber()) {
                throw Refusal.unexpected(value, "Long");
            }
            // The cast saturates, where asLong would wrap around.
            long number = isGiven() && !value.canConvertToLong() ? (long) value.asDouble() : value.asLong(otherwise);
            if (isGiven() && (number < least || number > most)) {
                violates("Member must have value "
                        + (number < least ? "greater than or equal to " + least : "less than or equal to " + most));
            }
            return number;
        }

        /** Returns this member as an object, which is empty if the member is missing. */
        public Input object() {
            return new Input(value, at + '.', violations, isTerse);
        }

        public List<Member> elements() {
            if (isGiven() && !value.isArray()) {
                throw Refusal.unexpected(value, "List");
            }
            return IntStream.range(0, value.size())
                    .mapToObj(i -> new Member(value.get(i), at + '.' + (i + 1) + ".member"))
                    .toList();
        }

        public List<Input> objects() {
            return elements().stream().map(Member::object).toList();
        }

        public Map<String, Member> entries() {
            if (isGiven() && !value.isObject()) {
                throw Refusal.unexpected(value, "Map");
            }
            Map<String, Member> entries = new LinkedHashMap<>();
            value.properties()
                    .forEach(entry -> entries.put(
                            entry.getKey(),
                            new Member(
                                    entry.getValue(),
                                    at + '.' + Replies.cut(entry.getKey(), MAX_KEY_CHARACTERS) + ".member")));
            return entries;
        }
    }
}
