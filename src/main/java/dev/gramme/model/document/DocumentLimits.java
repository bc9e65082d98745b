package dev.gramme.model.document;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import java.util.List;
import java.util.stream.Stream;

/**
 * Limits how far changes may enlarge a JSON document, because each version holds all of it. A stored document is larger
 * than its JSON: it also has the values that concurrent ones hide, who wrote each, and its recent changes.
 *
 * <p>Merging has no limit: a replica must keep whatever it receives. So a merged document may be larger, and a change
 * that only removes something is never refused.
 */
public final class DocumentLimits {
    /** Values, counters, elements of sets, and appended elements. */
    public static final int MAX_VALUES = 4_096;
    /** The JSON that is shown. */
    public static final int MAX_JSON_BYTES = 1 << 20;
    /** The path of one value. This also limits the depth of a document. */
    public static final int MAX_PATH_BYTES = 1_000;
    /** The encoded document. The versions of three coordinators fit into one frame of the transport together. */
    public static final int MAX_STORED_BYTES = 4 << 20;

    /** A change marks each object around its fields, and holds these marks in memory with their paths. */
    private static final int MAX_NESTING_BYTES = 8 << 20;

    private static final int OBJECT_BYTES = 128;

    /**
     * Limits the context of a client that writes back again and again without reading. Each such write adds a range if
     * another client has written since the last one.
     */
    private static final int MAX_CONTEXT_RANGES = 128;

    /** Below both of these lengths, a document stays far from the limits of {@link JsonReader}. */
    private static final int SHORT_PATH = 40;

    private static final int SHORT_ARRAY = 1_000;

    static final String WHAT_TO_DO = ": remove something, or spread it over several keys";

    private DocumentLimits() {}

    /** @throws RefusedChangeException if the document takes too many bytes */
    public static void checkSizes(int jsonBytes, int storedBytes) {
        if (jsonBytes > MAX_JSON_BYTES) {
            throw new RefusedChangeException("the document would have " + jsonBytes + " bytes of JSON; the limit is "
                    + MAX_JSON_BYTES + WHAT_TO_DO);
        }
        if (storedBytes > MAX_STORED_BYTES) {
            throw new RefusedChangeException(
                    "the document would take " + storedBytes
                            + " bytes with its paths and hidden values; the limit is " + MAX_STORED_BYTES + WHAT_TO_DO
                            + ". Counters grow with each crash of an owner; to shrink them, delete the document and write it again");
        }
    }

    /** Whether a value may nest deeply enough to be worth parsing the whole document. A string has no nesting. */
    public static boolean mayBeDeep(String path, String json) {
        return path.length() > SHORT_PATH || (json.length() > SHORT_ARRAY && json.charAt(0) != '"');
    }

    /** A path and a value that are each within the limits of a request may exceed them together. */
    public static void checkReadable(Bytes json) {
        try {
            if (!json.isEmpty()) {
                JsonReader.leaves(json);
            }
        } catch (RefusedChangeException e) {
            throw new RefusedChangeException("the document would be unreadable: " + e.getMessage());
        }
    }

    /** @throws RefusedChangeException if the client must read again, because its context has grown too long */
    public static void checkContext(Change change, CausalContext seen, CausalContext current) {
        // A new read would return the ranges of the current context too, so these don't count against the client.
        if (change.isWhole()
                && seen.ranges().size() > MAX_CONTEXT_RANGES + current.ranges().size()) {
            throw RefusedChangeException.outdated();
        }
    }

    /** @throws RefusedChangeException if there are too many values for one document */
    public static void checkValues(int values) {
        if (values > MAX_VALUES) {
            throw new RefusedChangeException(
                    "the document would have " + values + " values; the limit is " + MAX_VALUES + WHAT_TO_DO);
        }
    }

    /** Returns what an object counts towards {@link #checkNesting}. */
    public static int nestingBytes(int pathLength) {
        return OBJECT_BYTES + pathLength;
    }

    /** @throws RefusedChangeException if the objects of a document or change take too much memory */
    public static void checkNesting(long bytes) {
        if (bytes > MAX_NESTING_BYTES) {
            throw RefusedChangeException.tooLarge(
                    "there are too many nested objects: flatten the document, or spread it over several keys");
        }
    }

    /** Checks the objects around these fields. */
    public static void checkNesting(Stream<String> paths) {
        long bytes = 0;
        String previous = "";
        for (String path : paths.sorted().toList()) {
            int shared = 0;
            while (shared < Math.min(path.length(), previous.length())
                    && path.charAt(shared) == previous.charAt(shared)) {
                shared++;
            }
            for (int end = shared; end < path.length(); end++) {
                bytes += path.charAt(end) == Leaf.SEPARATOR ? nestingBytes(end) : 0;
            }
            previous = path;
        }
        checkNesting(bytes);
    }

    /** @throws RefusedChangeException if one change names more values or objects than a document can have */
    static void check(List<Operation> operations) {
        int values = operations.stream().mapToInt(DocumentLimits::values).sum();
        if (values > MAX_VALUES) {
            throw RefusedChangeException.tooLarge("the request has " + values + " values; the limit is " + MAX_VALUES);
        }
        checkNesting(operations.stream()
                .flatMap(operation -> operation instanceof Operation.Write write
                                && !write.leaves().isEmpty()
                        ? write.leaves().stream().map(Leaf::path)
                        : Stream.of(operation.path())));
    }

    private static int values(Operation operation) {
        return switch (operation) {
            case Operation.Write write ->
                Math.max(1, write.leaves().size() - (write.leaves().contains(Leaf.ROOT) ? 1 : 0));
            case Operation.MakeObject object -> object.path().isEmpty() ? 0 : 1;
            case Operation.Increment ignored -> 1;
            case Operation.Add add -> Math.max(1, add.elements().size());
            case Operation.Append append -> Math.max(1, append.elements().size());
            case Operation.Discard discard -> Math.max(1, discard.elements().size());
        };
    }

    /** @throws RefusedChangeException if the path is too long */
    static String checkPath(String path) {
        // A char takes at most three bytes in UTF-8, so a short path need not be encoded.
        if (path.length() > MAX_PATH_BYTES / 3 && Bytes.utf8(path).size() > MAX_PATH_BYTES) {
            throw RefusedChangeException.tooLarge("the path that begins with " + Leaf.pointer(path.substring(0, 40))
                    + " has more than " + MAX_PATH_BYTES + " bytes");
        }
        return path;
    }
}
