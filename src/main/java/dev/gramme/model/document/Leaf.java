package dev.gramme.model.document;

import dev.gramme.model.json.JsonPointers;
import dev.gramme.model.json.JsonValues;
import dev.gramme.model.json.LoneSurrogates;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ReplacedWrite;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One piece of a flattened JSON document: a value or an element, with its path. For example,
 * <code>{"name":"Ann","tags":["a","b"]}</code> has the value {@code "Ann"} at {@code /name}, two set elements at
 * {@code /tags}, and {@link #ROOT}. A document adds the history that merging needs.
 *
 * @param path the names of the fields that lead to it, each after a {@link #SEPARATOR}; empty for the whole document
 * @param text the piece as compact JSON
 * @param index of an appended element among those of its change, which tells equal ones apart; else 0
 */
public record Leaf(String path, Kind kind, String text, int index) implements Comparable<Leaf> {
    /** Precedes each name in a path. No name contains it, so a field sorts directly before the fields within it. */
    public static final char SEPARATOR = '\0';

    /**
     * The longest text that a removed part keeps. It covers all numbers that can be incremented, whose digits are
     * needed to compute the sum that a client has read.
     */
    private static final int MAX_TRACE = 3 * Numbers.MAX_DIGITS;

    public static final String EMPTY_OBJECT = "{}";
    public static final String EMPTY_ARRAY = "[]";

    /** Marks a document as an object, so that it stays one without fields. */
    public static final Leaf ROOT = value("", EMPTY_OBJECT);

    private static final Comparator<Leaf> ORDER = Comparator.comparing((Leaf leaf) -> leaf.path)
            .thenComparing(Leaf::kind)
            .thenComparing(Leaf::text)
            .thenComparingInt(Leaf::index);

    public enum Kind {
        /** The whole value of its field. Of several, the latest is shown. */
        VALUE,
        /** One element of a set. */
        ELEMENT,
        /** An element that was appended to the array of its field. */
        APPENDED
    }

    public Leaf(String path, Kind kind, String text) {
        this(path, kind, text, 0);
    }

    public static Leaf value(String path, String text) {
        return new Leaf(path, Kind.VALUE, text);
    }

    public static Leaf element(String path, String text) {
        return new Leaf(path, Kind.ELEMENT, text);
    }

    /**
     * Returns the leaf as a removed part remembers it: with a hash in place of a long text. That keeps the history
     * small, and still tells whether a client writes the same text back.
     */
    public Leaf trace() {
        return text.length() <= MAX_TRACE
                ? this
                : new Leaf(path, kind, "#" + Long.toHexString(ReplacedWrite.hash(Bytes.utf8(text))), index);
    }

    /** Whether this is the {@link #trace} of a long text. No JSON text begins like one. */
    public boolean isHash() {
        return text.startsWith("#");
    }

    /**
     * Returns a leaf for comparisons, in which numbers such as 1 and 1.0 are equal. A text so long that its
     * {@link #trace} is a hash is equal only to the same spelling.
     */
    public Leaf identity() {
        String traced = trace().text;
        return new Leaf(path, kind, traced.startsWith("#") ? traced : JsonValues.identity(traced), index);
    }

    /** Hash sets need an order, or they take quadratic time for leaves with one hash code. */
    @Override
    public int compareTo(Leaf other) {
        return ORDER.compare(this, other);
    }

    public boolean isElement() {
        return kind == Kind.ELEMENT;
    }

    public boolean isValue() {
        return kind == Kind.VALUE;
    }

    public boolean isAppended() {
        return kind == Kind.APPENDED;
    }

    /** Whether {@code path} is {@code parent} or a field within it. */
    public static boolean isWithin(String path, String parent) {
        return path.startsWith(parent)
                && (path.length() == parent.length() || path.charAt(parent.length()) == SEPARATOR);
    }

    /** Returns a path as a JSON Pointer (RFC 6901). */
    public static String pointer(String path) {
        return path.replace("~", "~0").replace("/", "~1").replace(SEPARATOR, '/');
    }

    /** Returns the path of a field of the object at this path. */
    public static String within(String path, String name) {
        // The build compiles + to a StringBuilder, which would copy a long path three times.
        return path.concat(SEPARATOR + name);
    }

    /** Returns the first string that sorts behind the path and all paths within it. */
    public static String endOf(String path) {
        return path.concat("" + (char) (SEPARATOR + 1));
    }

    /** Returns the names of the fields that lead to a path. */
    public static List<String> names(String path) {
        return path.isEmpty() ? List.of() : Arrays.asList(path.substring(1).split(String.valueOf(SEPARATOR), -1));
    }

    /** Returns the path of the enclosing object; empty for the whole document too. */
    public static String parentOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf(SEPARATOR)));
    }

    /** Names a field in a message. */
    public static String describe(String path) {
        return path.isEmpty() ? "the document" : pointer(path);
    }

    /** @throws RefusedChangeException if the text is not a JSON Pointer, or too long */
    public static String path(String pointer) {
        Optional<Rejection> rejection = JsonPointers.rejection(pointer);
        if (rejection.isPresent()) {
            throw new RefusedChangeException("'" + pointer + "' is not the path of a field: "
                    + rejection.get().reason());
        }
        return DocumentLimits.checkPath(
                checkName(pointer).replace('/', SEPARATOR).replace("~1", "/").replace("~0", "~"));
    }

    /** @throws RefusedChangeException if the name of a field contains {@link #SEPARATOR}, or is not Unicode */
    public static String checkName(String name) {
        if (name.indexOf(SEPARATOR) >= 0) {
            throw new RefusedChangeException(
                    "the name of a field contains the character U+0000: " + name.replace(SEPARATOR, '?'));
        }
        if (LoneSurrogates.occurIn(name)) {
            throw new RefusedChangeException(
                    "the name of a field contains half of a surrogate pair: " + LoneSurrogates.escaped(name));
        }
        return name;
    }
}
