package dev.gramme.model.document;

import dev.gramme.model.json.JsonValues;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a document at one path, without the fields within it. After concurrent changes that can be several
 * things. Elements are shown before a number, a number before other values, and of these the latest.
 */
final class FieldView {
    /** The same element may be there several times, added by different changes, also with other digits. */
    private final List<String> elements = new ArrayList<>();

    private final List<Part> values = new ArrayList<>(1);
    private boolean isCounted;
    private BigDecimal counted = BigDecimal.ZERO;

    void add(Part part) {
        if (part.leaf().isElement()) {
            elements.add(part.leaf().text());
        } else {
            values.add(part);
        }
    }

    void add(Tally tally) {
        isCounted = true;
        counted = counted.add(tally.amount());
    }

    boolean isSet() {
        return !elements.isEmpty();
    }

    /** Whether this is nothing but the mark of an object, whose fields have paths of their own. */
    boolean isObjectMark() {
        return !isSet() && !isCounted && text().equals(Leaf.EMPTY_OBJECT);
    }

    /** Returns the JSON that is shown. */
    String text() {
        StringBuilder json = new StringBuilder();
        write(json, new ShownTexts());
        return json.toString();
    }

    /** See {@link DocumentView#toJson(ShownTexts)}. */
    void write(StringBuilder json, ShownTexts shown) {
        if (isSet()) {
            char before = '[';
            Set<String> written = HashSet.newHashSet(elements.size());
            for (String element : elements) {
                if (!written.add(JsonValues.identity(element))) {
                    continue;
                }
                json.append(before);
                before = ',';
                shown.add(element, json.length());
                json.append(element);
            }
            json.append(']');
            return;
        }
        Part value = latest(isCounted);
        if (isCounted) {
            BigDecimal base =
                    value == null ? BigDecimal.ZERO : Numbers.parse(value.leaf().text());
            json.append(Numbers.text(base.add(counted)));
        } else if (value != null) {
            shown.add(value.leaf().text(), json.length());
            json.append(value.leaf().text());
        }
    }

    /** Returns the change that wrote the value that is shown. The field has one. */
    Stamp written() {
        return Objects.requireNonNull(latest(isCounted)).written();
    }

    private @Nullable Part latest(boolean isNumber) {
        Part latest = null;
        for (Part value : values) {
            boolean isWanted = !isNumber || Numbers.isCountable(value.leaf().text());
            if (isWanted && (latest == null || value.written().compareTo(latest.written()) > 0)) {
                latest = value;
            }
        }
        return latest;
    }

    /**
     * Returns the values that concurrent changes have written and that are not shown, the latest first.
     *
     * @param isObject whether there are fields within this one. They hide all of its own values
     */
    List<String> others(boolean isObject) {
        Part shown = isSet() ? null : latest(isCounted);
        Stream<String> others = values.stream()
                .filter(value -> value != shown)
                .sorted((a, b) -> b.written().compareTo(a.written()))
                .map(value -> value.leaf().text());
        Set<String> listed = new HashSet<>();
        return Stream.concat(isObject ? Stream.of(text()) : Stream.empty(), others)
                .filter(text -> !isMark(text) && listed.add(JsonValues.identity(text)))
                .toList();
    }

    private static boolean isMark(String text) {
        return text.equals(Leaf.EMPTY_OBJECT) || text.equals(Leaf.EMPTY_ARRAY);
    }
}
